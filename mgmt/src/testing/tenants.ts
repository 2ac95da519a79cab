import { expect } from 'vitest'
import { type ApiClient, apiClient } from './api-client.ts'
import type { TestApp } from './app.ts'
import { tinyIso } from './storage.ts'

/** The body of a POST that creates something without a task. */
export async function created(api: ApiClient, path: string, body: object) {
  const response = await api.send('POST', path, body)
  expect(response.statusCode, response.body).toBe(201)
  return response.json()
}

/** The credentials of a new token that has nothing but these grants. */
export async function tokenWith(admin: ApiClient, name: string, ...grants: object[]) {
  const { token, secret } = await created(admin, '/tokens', { name, role: 'none' })
  for (const grant of grants) await created(admin, '/grants', { tokenId: token.id, ...grant })
  return { authorization: `Bearer ${secret}` }
}

export async function uploadedIso(api: ApiClient, name: string): Promise<string> {
  const iso = tinyIso()
  const { id } = await created(api, '/uploads', { name, kind: 'iso', sizeBytes: iso.length })
  const sent = await api.send('PATCH', `/uploads/${id}`, iso, {
    'content-type': 'application/octet-stream',
    'upload-offset': '0',
  })
  expect(sent.statusCode, sent.body).toBe(204)
  return await api.completed(api.send('POST', `/uploads/${id}/actions/complete`))
}

/** A project with a resource of each kind, which its own administrator has created. All names contain that of the project. */
export async function tenant(host: TestApp, admin: ApiClient, name: string, subnet: string, shared: object = {}) {
  const project = await created(admin, '/projects', { name, ...shared })
  const credentials = await tokenWith(admin, `${name}-token`, { name, roleId: 'administrator', projectId: name })
  const api = apiClient(host, credentials)
  const network = await created(api, '/networks', { name: `${name}-lan`, config: { type: 'overlay', subnet } })
  const folder = await created(api, '/folders', { name: `${name}-folder` })
  const group = await created(api, '/security-groups', { name: `${name}-group`, tags: ['filtered'] })
  const image = await uploadedIso(api, `${name}-iso`)
  const vm = await api.createVm({
    name: `${name}-vm`,
    memoryMiB: 256,
    folderId: folder.id,
    cdromImageId: image,
    disks: [{ sizeGiB: 1 }],
    nics: [{ networkId: network.id }],
  })
  const ids: Record<string, string> = {
    projects: project.id,
    networks: network.id,
    folders: folder.id,
    'security-groups': group.id,
    images: image,
    uploads: (await created(api, '/uploads', { name: `${name}-upload`, sizeBytes: 2 ** 20 })).id,
    vms: vm.id,
    diskId: vm.config.disks[0]?.id ?? '',
    nicId: vm.config.nics[0]?.id ?? '',
    volumes: await api.completed(api.send('POST', '/volumes', { name: `${name}-volume`, sizeBytes: 2 ** 30 })),
    snapshotId: await api.completed(api.send('POST', `/vms/${vm.id}/snapshots`, { name: `${name}-snapshot` })),
    exports: await api.completed(api.send('POST', `/vms/${vm.id}/actions/export`)),
    tasks: (await api.get('/tasks')).items[0].id,
  }
  return { api, credentials, ids, vm }
}
export type Tenant = Awaited<ReturnType<typeof tenant>>
