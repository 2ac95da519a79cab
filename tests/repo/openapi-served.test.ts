import { Ajv2020 } from 'ajv/dist/2020.js'
import type { InjectOptions, LightMyRequestResponse } from 'fastify'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { RESPONSE_HEADERS } from '../../mgmt/scripts/openapi/headers.ts'
import { type Document, JSON_TYPE, type Response } from '../../mgmt/scripts/openapi/model.ts'
import { TEST_PASSWORD, type TestApp, testApp } from '../../mgmt/src/testing/app.ts'
import { textOf } from './files.ts'

/* Uses the simulated service as a generated client would, and compares each response with the document. */

const document: Document = JSON.parse(textOf('mgmt/openapi.json'))
const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({ ...operation, path, method: method.toUpperCase() })),
)
type Operation = (typeof operations)[number]

const ajv = new Ajv2020({ strict: false, validateFormats: false, inlineRefs: false, code: { optimize: false } })
ajv.addSchema({ components: { schemas: document.components.schemas } }, 'api')

const takes = ({ parameters = [] }: Operation, name: string) => parameters.some(each => each.name === name)

function declaredFor(operation: Operation, status: number): Response | undefined {
  const response = operation.responses[status] ?? (status >= 400 ? operation.responses.default : undefined)
  const shared = document.components.responses as Record<string, Response>
  return response?.$ref === undefined ? response : shared[response.$ref.split('/').at(-1) ?? '']
}

/** How a response differs from the document. */
function differences(operation: Operation, response: LightMyRequestResponse): string[] {
  const declared = declaredFor(operation, response.statusCode)
  if (declared === undefined) return [`status ${response.statusCode} is not declared`]
  const has = (name: string) => response.headers[name.toLowerCase()] !== undefined
  const undeclared = Object.keys(RESPONSE_HEADERS).filter(name => has(name) && !declared.headers?.[name])
  const type = String(response.headers['content-type']).split(';')[0] ?? ''
  const content = declared.content?.[type]
  // The body of a response that is read as a stream is not there.
  const reference = response.body === undefined ? undefined : content?.schema.$ref
  const validate = reference === undefined ? undefined : ajv.getSchema(`api${reference}`)
  return [
    ...undeclared.map(name => `${name} is not declared`),
    ...(declared.headers?.ETag && !has('ETag') && !has('Idempotency-Replayed') ? ['ETag is missing'] : []),
    ...((declared.content ? content === undefined : response.body !== '') ? [`${type} is not declared`] : []),
    ...(validate?.(response.json()) === false ? [ajv.errorsText(validate.errors)] : []),
  ]
}

let t: TestApp
let session: object
/** The path of one resource by the template of its path. */
const samples = new Map<string, string>()

beforeAll(async () => {
  t = await testApp({ seed: 4 })
  session = await t.logIn()
})
afterAll(() => t.close())

/** Undefined if there is no sample of a resource in the path. */
function urlOf({ path }: Operation): string | undefined {
  const end = path.lastIndexOf('}') + 1
  const sample = end === 0 ? '' : samples.get(path.slice(0, end))
  return sample === undefined ? undefined : sample + path.slice(end)
}

function named(operationId: string): Operation {
  const operation = operations.find(each => each.operationId === operationId)
  if (operation === undefined) throw new Error(`there is no operation ${operationId}`)
  return operation
}

async function call(operation: Operation, { headers, ...options }: InjectOptions = {}) {
  const response = await t.app.inject({
    method: operation.method as 'GET',
    url: urlOf(operation) ?? '/no-sample',
    headers: { ...session, ...headers },
    ...options,
  })
  expect.soft(differences(operation, response), operation.operationId).toEqual([])
  return response
}

/** Takes the first item of a list as the sample for the paths below it. */
async function takeSample(list: Operation): Promise<LightMyRequestResponse> {
  const response = await call(list)
  const template = operations.map(({ path }) => path).find(path => path.startsWith(`${list.path}/{`))
  const [item] = (template && response.json().items) ?? []
  if (template === undefined || item === undefined) return response
  const parameter = template.slice(list.path.length + 2, template.indexOf('}', list.path.length))
  const key = `${list.path}/{${parameter}}`
  if (!samples.has(key)) samples.set(key, `${urlOf(list)}/${item[parameter] ?? item.id}`)
  return response
}

/** Creates a resource, twice if the document says that this is safe, and waits for its task. */
async function create(operationId: string, payload?: object) {
  const operation = named(operationId)
  const options = { headers: { 'idempotency-key': operationId }, ...(payload && { payload }) }
  const first = await call(operation, options)
  expect(first.statusCode, first.body).toBeLessThan(300)
  const second = await call(operation, options)
  expect(second.headers['idempotency-replayed'] === 'true', operationId).toBe(takes(operation, 'Idempotency-Key'))
  const url = String(first.headers.location)
  if (first.statusCode === 202) {
    const task = async () => (await call(named('getTask'), { url })).json()
    await vi.waitFor(async () => expect(await task()).toMatchObject({ status: 'succeeded' }), { timeout: 60_000 })
  }
  return first.json()
}

it('creating, uploading and downloading respond as declared', async () => {
  await takeSample(named('listHosts'))
  const { items } = (await call(named('listVms'))).json<{ items: { id: string; state: { power: string } }[] }>()
  samples.set('/api/v1/vms/{id}', `/api/v1/vms/${items.find(vm => vm.state.power === 'running')?.id}`)
  await create('createFolder', { name: 'sample' })
  await create('createToken', { name: 'sample', role: 'viewer', expiresInDays: null })
  await create('createUser', { name: 'sample', role: 'viewer', password: TEST_PASSWORD })
  samples.set('/api/v1/users/{name}', '/api/v1/users/sample')
  await create('createSupportBundle')

  const { resourceId } = await create('createVolume', { name: 'sample', sizeBytes: 2 ** 20 })
  samples.set('/api/v1/volumes/{id}', `/api/v1/volumes/${resourceId}`)
  await create('exportVolume')
  await takeSample(named('listExports'))
  expect((await call(named('downloadExport'), { headers: { range: 'bytes=0-9' } })).statusCode).toBe(206)

  await create('createUpload', { name: 'sample.iso', kind: 'iso', sizeBytes: 8 })
  await takeSample(named('listUploads'))
  const [type] = Object.keys(named('appendUpload').requestBody?.content ?? {})
  const headers = { 'content-type': type, 'upload-offset': '0' }
  expect((await call(named('appendUpload'), { headers, payload: Buffer.from('abcd') })).statusCode).toBe(204)
})

it('every read responds as declared', async () => {
  const succeeded: string[] = []
  // Sorted by path, so a list comes before its items.
  for (const operation of operations.filter(({ method }) => method === 'GET')) {
    const content = operation.responses[200]?.content
    if (content === undefined || urlOf(operation) === undefined) continue
    // Event streams never end, and images are large.
    const isStream = !(JSON_TYPE in content)
    const response = await (isStream ? call(operation, { payloadAsStream: true }) : takeSample(operation))
    if (isStream) response.stream().destroy()
    if (response.statusCode === 200) succeeded.push(operation.operationId)
  }
  expect(succeeded.length).toBeGreaterThan(75)
  expect(succeeded).toEqual(
    expect.arrayContaining(['followEvents', 'getVmScreenshot', 'scrapeMetrics', 'downloadSupportBundle']),
  )
})

it('changes require If-Match exactly where it is declared, and respond as declared', async () => {
  const checked: string[] = []
  for (const method of ['PUT', 'PATCH', 'DELETE']) {
    for (const operation of operations.filter(each => each.method === method && each.operationId !== 'logOut')) {
      const read = operations.find(({ path, method }) => path === operation.path && method === 'GET')
      if (read === undefined || urlOf(read) === undefined || operation.requestBody?.content['application/octet-stream'])
        continue
      const current = await call(read)
      const { config, name } = current.json()
      // The handler is only reached with a valid body, and most accept what was read.
      for (const payload of method === 'DELETE' ? [undefined] : [{ name }, config, { config }, current.json(), {}]) {
        const { statusCode } = await call(operation, { ...(payload && { payload }) })
        if (statusCode === 400) continue
        const isRequired = operation.parameters?.find(each => each.name === 'If-Match')?.required ?? false
        expect.soft(statusCode === 428, operation.operationId).toBe(isRequired)
        const headers = { 'if-match': String(current.headers.etag) }
        if (isRequired) await call(operation, { headers, ...(payload && { payload }) })
        checked.push(operation.operationId)
        break
      }
    }
  }
  expect(checked.length).toBeGreaterThan(20)
})

it('a response that differs from the document is noticed', async () => {
  const host = await call(named('getHost'))
  expect(differences(named('getTask'), host)).toEqual(['ETag is not declared', expect.stringContaining('must have')])
  expect(differences(named('scrapeMetrics'), host)).toContain('application/json is not declared')
  expect(differences(named('cloneVm'), host)).toEqual(['status 200 is not declared'])
})

it('the service serves the committed document', async () => {
  expect((await call(named('getOpenApiDocument'))).json()).toEqual(document)
})
