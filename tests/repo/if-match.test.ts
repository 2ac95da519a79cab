import { expect, it } from 'vitest'
import type { Document } from '../../mgmt/scripts/openapi/model.ts'
import { apiClient } from '../../mgmt/src/testing/api-client.ts'
import { testApp } from '../../mgmt/src/testing/app.ts'
import { textOf } from './files.ts'

const document: Document = JSON.parse(textOf('mgmt/openapi.json'))

/** Operations that cannot overwrite what another user has set. */
const WITHOUT = {
  'it transfers data': ['appendUpload', 'receiveVmMetrics', 'writeGuestFile'],
  'it ends something temporary': [
    ...['logOut', 'endSession', 'cancelUpload', 'deleteExport', 'closeFileRestore', 'deleteSupportBundle'],
    ...['discardUpdateBundle', 'discardRollingRestart', 'deleteNetworkBootMachine'],
  ],
  'it deletes what cannot be edited': [
    ...['deleteToken', 'deletePersonalToken', 'removeBackupDrive', 'removeClusterIscsiTarget', 'removeHostIscsiTarget'],
    'deleteDeletedItem',
  ],
}

it('every PUT, PATCH and DELETE of stored configuration takes If-Match', () => {
  const excused = Object.values(WITHOUT).flat()
  const lacking = Object.values(document.paths)
    .flatMap(methods => Object.entries(methods))
    .filter(([method]) => ['put', 'patch', 'delete'].includes(method))
    .flatMap(([, { operationId, parameters }]) =>
      parameters?.some(({ name }) => name === 'If-Match') ? [] : operationId,
    )
  expect(lacking.filter(id => !excused.includes(id))).toEqual([])
})

it('an optional If-Match lets only one of two changes through, and its response has the next ETag', async () => {
  await using stack = new AsyncDisposableStack()
  const t = stack.adopt(await testApp(), app => app.close())
  await t.logIn()
  const token = await t.token('administrator')
  const api = apiClient(t, token)
  await api.createVm({
    name: 'web',
    disks: [{ name: 'root', sizeGiB: 1 }],
    nics: [{ name: 'front', networkId: 'nat' }],
  })
  await api.completed(api.send('POST', '/vms/web/snapshots', { name: 'first' }))

  const cases: [read: string, change: string, body: (number: number) => object][] = [
    ['/vms/web', '/vms/web/disks/root', iops => ({ limits: { iops: 100 * iops } })],
    ['/vms/web', '/vms/web/nics/front', number => ({ addresses: [`10.77.0.${number}`] })],
    ['/vms/web/snapshots', '/vms/web/snapshots/first', number => ({ description: `take ${number}` })],
  ]
  for (const [read, change, body] of cases) {
    const patch = (etag: unknown, number: number) =>
      t.send('PATCH', `/api/v1${change}`, { ...token, ...(etag ? { 'if-match': etag } : {}) }, body(number))
    const { etag } = (await api.send('GET', read)).headers
    const both = await Promise.all([patch(etag, 2), patch(etag, 3)])
    expect(both.map(({ statusCode }) => statusCode).sort(), change).toEqual([200, 412])
    const next = both.find(({ statusCode }) => statusCode === 200)?.headers.etag
    expect([(await patch(next, 4)).statusCode, (await patch(undefined, 5)).statusCode], change).toEqual([200, 200])
  }
})
