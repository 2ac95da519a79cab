import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Hold } from '../../core/tasks/locks.ts'
import { clusterWithPool } from '../../testing/cluster-with-pool.ts'
import { UNHELD_OPERATIONS, VM_OPERATIONS } from '../../testing/vm-operations.ts'
import * as locks from './vm.locks.ts'

type Schema = {
  $ref?: string
  type?: string | string[]
  enum?: string[]
  anyOf?: Schema[]
  properties?: Record<string, Schema>
}
interface Documented {
  operationId: string
  parameters?: { name: string; schema?: Schema }[]
  requestBody?: { content: Record<string, { schema: Schema }> }
}
const api: { paths: Record<string, Record<string, Documented>>; components: { schemas: Record<string, Schema> } } =
  JSON.parse(readFileSync(new URL('../../../openapi.json', import.meta.url), 'utf8'))

const resolved = (schema: Schema = {}): Schema =>
  schema.$ref ? resolved(api.components.schemas[schema.$ref.split('/').at(-1) ?? '']) : schema
const isBoolean = ({ type, anyOf = [] }: Schema): boolean => [type].flat().includes('boolean') || anyOf.some(isBoolean)

/** The plain request, and one for each value of each boolean option. */
function variantsOf({ parameters = [], requestBody }: Documented) {
  const { properties = {} } = resolved(requestBody?.content['application/json']?.schema)
  const inBody = Object.entries(properties).filter(([, schema]) => isBoolean(schema))
  const inQuery = parameters.filter(({ name, schema }) => name !== 'dryRun' && schema?.enum?.includes('true'))
  const withValue = (value: boolean) => [
    ...inBody.map(([name]) => ({ options: { [name]: value }, query: '' })),
    ...inQuery.map(({ name }) => ({ options: {}, query: `?${name}=${value}` })),
  ]
  return [{ options: {}, query: '' }, ...withValue(true), ...withValue(false)]
}

const REQUESTS = Object.entries(api.paths)
  .filter(([path]) => /^\/api\/v1\/(vms|volumes)\/\{id\}|\{backupId\}\/actions\/restore$/.test(path))
  .flatMap(([path, methods]) => Object.entries(methods).map(([method, operation]) => ({ path, method, operation })))
  .filter(({ method }) => method !== 'get')
  .flatMap(({ path, method, operation }) =>
    variantsOf(operation).map(variant => ({
      ...variant,
      name: operation.operationId,
      method: method.toUpperCase() as 'POST',
      path: path.replace('/api/v1', ''),
    })),
  )

const HOLDS = Object.entries(locks).flatMap(([name, hold]): [string, Hold][] =>
  typeof hold === 'object' && 'allows' in hold ? [[name, hold]] : [],
)

let t: Awaited<ReturnType<typeof clusterWithPool>>
const host = (index = 0) => t.hosts[index] ?? expect.fail('the cluster is too small')

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  await t.send('POST', '/networks', { name: 'lan', config: { type: 'bridged', vlan: 10 } })
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  await t.done('/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
})
afterAll(() => t.close())

async function run(...[method, path, body]: Parameters<typeof t.send>) {
  const response = await t.send(method, path, body, { 'if-match': '*' })
  if (response.status !== 202) return response.body
  return { ...response.body, ...(await t.send('GET', `/tasks/${response.body.taskId}?wait=60`)).body.error }
}

/** Snapshots keep a volume from moving, so a VM only gets what the request needs. */
async function heldVm(hold: Hold, isOn: boolean, needs: string) {
  const { resourceId: vm, message } = await run('POST', '/vms', {
    name: `vm-${newId().slice(-8)}`,
    hostId: host().id,
    memoryMiB: 128,
    secureBoot: true,
    disks: [{ sizeGiB: 1, poolId: t.poolId }],
    nics: [{ networkId: 'lan' }],
    start: isOn,
  })
  expect(message).toBeUndefined()
  const { config } = (await t.send('GET', `/vms/${vm}`)).body
  const ids = {
    vm,
    diskId: config.disks[0].id,
    volume: config.disks[0].volumeId,
    nicId: config.nics[0].id,
    snapshotId: newId(),
    backupId: '',
  }
  if (needs === 'snapshotId') {
    await run('POST', `/vms/${vm}/snapshots`, { name: 'before' })
    ids.snapshotId = (await t.send('GET', `/vms/${vm}/snapshots`)).body.items[0].id
  }
  if (needs === 'backupId') {
    await run('POST', `/vms/${vm}/actions/back-up`, { backupTargetId: 'vault' })
    ids.backupId = (await t.send('GET', `/backups?vmId=${vm}`)).body.items[0].id
  }
  host().deps.core.tasks.setHold(vm, hold, true)
  return { ...ids, otherHost: host(1).id, otherPool: host().deps.features.storage.service.localPoolId() ?? '' }
}

async function factsOf(id: string) {
  const { records, driver, observer } = host().deps.features.vms.service.backups.context
  const vm = records.find(id)
  const power = (await observer.refresh(id))?.power
  const files = power && (await driver.usedFiles(id))
  return vm && { revision: vm.revision, power, place: { hostId: vm.hostId, files } }
}

it('knows the verbs of every operation on a VM or a volume, or why it needs none', () => {
  const classified = [...Object.keys(VM_OPERATIONS), ...Object.values(UNHELD_OPERATIONS).flat()]
  expect([...new Set(REQUESTS.map(({ name }) => name))].sort()).toEqual(classified.sort())
})

describe.each(HOLDS)('%s', (_, hold) => {
  const refusal = hold.refusal?.().message ?? hold.operation
  const allows = (verb: string) => hold.allows.includes(verb)

  it.each(['off', 'running'])(
    'refuses what it does not list, and can end after the rest, for a VM that is %s',
    async power => {
      const isOn = power === 'running'
      const unchanged = new Map<string, Awaited<ReturnType<typeof heldVm>>>()
      for (const { name, method, path, query, options } of REQUESTS) {
        const operation = VM_OPERATIONS[name]
        if (operation === undefined) continue
        const needs = /snapshotId|backupId/.exec(path)?.[0] ?? ''
        const ids = unchanged.get(needs) ?? (await heldVm(hold, isOn, needs))
        unchanged.set(needs, ids)
        const [verbs, body] = operation({ isOn, options, ids })
        const deletesVolumes = name === 'deleteVm' && query !== '?deleteVolumes=false'
        // A disputed VM can be deleted, but its volumes may be another cluster's.
        const isAllowed = verbs.every(allows) && !(hold === locks.DISPUTED && deletesVolumes)
        // Each accepted request uses up a VM.
        if (isAllowed && Object.keys(options).length > 0 && process.env.FULL !== '1') continue
        const id = path.startsWith('/vms') ? ids.vm : path.startsWith('/volumes') ? ids.volume : 'vault'
        const url = path.replace(/\{(\w+)\}/g, (_, key: keyof typeof ids | 'id') => (key === 'id' ? id : ids[key]))
        const before = await factsOf(ids.vm)
        const hasBody = body !== undefined || Object.keys(options).length > 0
        const { message = '' } = await run(method, url + query, hasBody ? { ...body, ...options } : undefined)
        const after = await factsOf(ids.vm)
        if (!isDeepStrictEqual(after, before)) unchanged.delete(needs)

        const request = `${name}${query} ${JSON.stringify(options)}: ${message}`
        // Some requests look at the power state first. The run with a VM that is off covers them.
        if (!/shut (it|the VM) down/i.test(message)) expect.soft(message.includes(refusal), request).toBe(!isAllowed)
        if (!isAllowed) expect.soft(after, request).toEqual(before)
        if (after === undefined) continue
        // The work that ends a hold needs the VM on this host, in the same files.
        if (!allows('migrate')) expect.soft(after.place, request).toEqual(before?.place)
        if (!allows('start') && !isOn) expect.soft(after.power, request).not.toBe('running')
      }
    },
    600_000,
  )
})
