import { createConfig, lintFromString } from '@redocly/openapi-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { z } from 'zod'
import { documentOf } from '../../mgmt/scripts/openapi/document.ts'
import { generatedFiles } from '../../mgmt/scripts/openapi/files.ts'
import type { Document, Schema } from '../../mgmt/scripts/openapi/model.ts'
import { Id, Name, Timestamp } from '../../mgmt/src/core/api/common.schema.ts'
import { defineKind } from '../../mgmt/src/core/kinds/declarations.ts'
import { resourceFeature } from '../../mgmt/src/core/kinds/resource.feature.ts'
import { asStored } from '../../mgmt/src/core/kinds/resource.service.ts'
import { appWithRoutes } from '../../mgmt/src/testing/route-table.ts'
import { textOf } from './files.ts'

const published = (): Document => JSON.parse(textOf('mgmt/openapi.json'))

/** The library neither uses the network nor sends telemetry; its command does. */
async function errorsIn(document: Document): Promise<string[]> {
  const config = await createConfig({ extends: ['recommended'], rules: { 'operation-tag-defined': 'error' } })
  const problems = await lintFromString({ source: JSON.stringify(document), absoluteRef: '/openapi.json', config })
  return problems
    .filter(({ severity }) => severity === 'error')
    .map(({ ruleId, message, location }) => `${ruleId}: ${message} (${location[0]?.pointer})`)
}

it('the generated files are up to date', async () => {
  const { routes, close } = await appWithRoutes()
  await close()
  const stale = Object.entries(await generatedFiles(routes)).filter(([path, text]) => textOf(path) !== text)
  expect(
    stale.map(([path]) => path),
    'run: npm run openapi',
  ).toEqual([])
})

describe("Redocly's recommended rules", () => {
  it('find no error', async () => {
    expect(await errorsIn(published())).toEqual([])
  })

  it('find a reference that leads nowhere', async () => {
    const { paths, components, ...rest } = published()
    const broken = {
      ...rest,
      paths: { '/healthz': paths['/healthz'] ?? {} },
      components: { ...components, schemas: {} },
    }
    expect(await errorsIn(broken)).toContainEqual(expect.stringContaining('no-unresolved-refs'))
  })
})

describe('the document', () => {
  const { paths, components } = published()
  const { schemas } = components
  const field = (schema: string, name: string): Schema | undefined => schemas[schema]?.properties?.[name]
  const operations = Object.values(paths).flatMap(methods => Object.values(methods))

  it('names every object that is sent or returned', () => {
    const unnamed = operations.filter(({ requestBody, responses }) =>
      [requestBody, ...Object.values(responses)].some(body => body?.content?.['application/json']?.schema.properties),
    )
    expect(unnamed.map(({ operationId }) => operationId)).toEqual([])
  })

  it('has an input variant of a schema only where requests and responses differ', () => {
    expect(schemas.ForwardConfig?.required).toContain('port')
    expect(schemas.ForwardConfigInput?.required).not.toContain('port')
    expect(schemas.Role).toBeDefined()
    expect(schemas.RoleInput).toBeUndefined()
  })

  it('lets responses gain fields, and states that requests may not', () => {
    expect(schemas.Vm?.additionalProperties).toBeUndefined()
    expect(schemas.VmCreate?.additionalProperties).toBe(false)
  })

  it('names the format of encoded bytes as generators know it', () => {
    const formats = [...textOf('mgmt/openapi.json').matchAll(/"format": "(byte|base64)"/g)].map(([, format]) => format)
    expect([...new Set(formats)]).toEqual(['byte'])
  })

  it('marks secrets as write-only, and what the host determines as read-only', () => {
    expect(field('UserCreate', 'password')?.writeOnly).toBe(true)
    expect(field('ApiTokenCreated', 'secret')).not.toHaveProperty('writeOnly')
    expect(['id', 'name', 'config', 'state'].filter(name => field('Vm', name)?.readOnly)).toEqual(['id', 'state'])
  })

  it('refers from ids to kinds of resources that can be listed', () => {
    expect(field('NewNic', 'networkId')?.['x-reference']).toBe('networks')
    const kinds = new Set([...textOf('mgmt/openapi.json').matchAll(/"x-reference": "(.*)"/g)].map(([, kind]) => kind))
    expect([...kinds].filter(kind => paths[`/api/v1/${kind}`]?.get === undefined)).toEqual([])
  })
})

describe('a kind that only its declaration knows', () => {
  const Config = z.strictObject({ parentId: Id.nullable(), fallbackRetentionPolicyId: Id.nullable() })
  const kind = defineKind({
    name: 'retention-policies',
    singular: 'retention-policy',
    noun: 'retention policy',
    scope: 'shared',
    restore: 'preselected',
    config: Config,
    permissions: { read: 'vms:read', write: 'vms:write' },
    references: { parentId: { to: 'retention-policies', ids: config => [config.parentId] } },
  })
  const create = Config.extend({ name: Name })
  const item = z.strictObject({ id: Id, name: Name, config: Config, createdAt: Timestamp, updatedAt: Timestamp })
  const spec = { item, create, update: create.partial(), sites: 'open' as const, view: asStored }
  let t: Awaited<ReturnType<typeof appWithRoutes>>
  beforeAll(async () => {
    t = await appWithRoutes({ features: ({ core }) => ({ policies: resourceFeature(core, kind, spec) }) })
  })
  afterAll(() => t.close())

  it('has a section of the document, and ids refer to it', async () => {
    const document = await documentOf(t.routes)
    expect(await errorsIn(document)).toEqual([])
    expect(document.components.schemas.CreateRetentionPolicyRequest?.properties).toMatchObject({
      fallbackRetentionPolicyId: { 'x-reference': 'retention-policies' },
    })
  })

  it('is found by name in its references, and in fields that are named after it', async () => {
    const headers = { ...(await t.logIn()) }
    const post = async (name: string, other: string | null) => {
      const payload = { name, parentId: other, fallbackRetentionPolicyId: other }
      return (await t.app.inject({ method: 'POST', url: '/api/v1/retention-policies', headers, payload })).json()
    }
    const { id } = await post('daily', null)
    expect(await post('weekly', 'daily')).toMatchObject({ config: { parentId: id, fallbackRetentionPolicyId: id } })
  })
})
