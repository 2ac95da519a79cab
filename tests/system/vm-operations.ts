import type { Image, Pool, Upload } from '../../mgmt/src/storage/storage.schema.ts'
import { IMAGE, type Operation } from '../../mgmt/src/testing/kills/operations.ts'
import type { FILES } from '../../mgmt/src/testing/kills/plan.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import type { ApiResponse, CallOptions } from '../lib/api.ts'
import { sendBytes } from '../lib/upload.ts'
import type { StageContext } from './context.ts'

type Accepted = { taskId: string; resourceId?: string }
type Of<K extends Operation['kind'], O = Operation> = O extends { kind: string }
  ? K extends O['kind']
    ? O
    : never
  : never

/** Content of the files that are uploaded. */
export type Contents = Record<(typeof FILES)[keyof typeof FILES], Buffer>

/** What cloud-init sets up: a VM with it has one more file. */
const CLOUD_INIT = { sshKeys: [], password: 'correct horse battery staple' }

/** Requests operations over the API, as users do. Throws when one is refused. */
export function operationsOverApi(context: StageContext, contents: Contents) {
  const { api } = context
  const vm = (name: string) => context.vm(name)
  const call = async <T = Accepted>(method: string, path: string, options: CallOptions = {}): Promise<T> => {
    const response: ApiResponse<T> = await api.call<T>(method, `/api/v1/${path}`, options)
    if (response.status >= 400) throw new Refusal(`${method} ${path}: ${response.status} ${response.bytes}`)
    return response.body
  }
  const post = async (path: string, body: unknown = {}) => await call('POST', path, { body })
  const remove = async (path: string) => await call('DELETE', path, { headers: { 'if-match': '*' } })
  const upload = async (name: string, file: string) => {
    const bytes = contents[file as keyof Contents]
    const { id } = await call<Upload>('POST', 'uploads', { body: { name, sizeBytes: bytes.length } })
    await sendBytes(api, id, bytes)
    return id
  }
  const snapshot = async (of: { vm: string; snapshot: string }) => {
    const path = `vms/${(await vm(of.vm)).id}/snapshots`
    const { items } = await call<SnapshotList>('GET', path)
    const found = items.find(({ name }) => name === of.snapshot)
    if (found === undefined) throw new Refusal(`${of.vm} has no snapshot "${of.snapshot}"`)
    return `${path}/${found.id}`
  }

  const table: { [K in Operation['kind']]: (operation: Of<K>) => Promise<Accepted | undefined> } = {
    async create({ vm: name }) {
      const disks = [{ sizeGiB: 1, imageId: (await context.image(IMAGE)).id }, { sizeGiB: 1 }]
      // Emulated processors of an emulated machine cannot run UEFI with KVM.
      const options = { cpus: 1, memoryMiB: 128, firmware: 'uefi', hardwareVirtualisation: false, tpm: true }
      return await post('vms', { name, disks, ...options, cloudInit: CLOUD_INIT })
    },
    delete: async of => await remove(`vms/${(await vm(of.vm)).id}`),
    async move(of) {
      const volumeId = (await vm(of.vm)).config.disks[0]?.volumeId
      const { config } = await call<{ config: { poolId: string } }>('GET', `volumes/${volumeId}`)
      const { items } = await call<{ items: Pool[] }>('GET', 'pools')
      return await post(`volumes/${volumeId}/actions/move`, {
        poolId: items.find(({ id }) => id !== config.poolId)?.id,
      })
    },
    clone: async ({ name, linked, count, ...of }) =>
      await post(`vms/${(await vm(of.vm)).id}/actions/clone`, { name, linked, count }),
    async take(of) {
      const { id, state } = await vm(of.vm)
      // With memory in half of all cases.
      const memory = state.power === 'running' && /[02468]$/.test(of.snapshot)
      return await post(`vms/${id}/snapshots`, { name: of.snapshot, memory })
    },
    revert: async of => await post(`${await snapshot(of)}/actions/revert`, { discardCurrentState: true }),
    forget: async of => await remove(await snapshot(of)),
    export: async of => await post(`vms/${(await vm(of.vm)).id}/actions/export`),
    import: async ({ vm: name, file }) =>
      await post('vms/actions/import', { uploadId: await upload(name, file), name }),
    async template({ template, ...of }) {
      const body = { template }
      await call('PATCH', `vms/${(await vm(of.vm)).id}`, { body, headers: { 'if-match': '*' } })
      return undefined
    },
    upload: async ({ image: name, file }) => await post(`uploads/${await upload(name, file)}/actions/complete`),
    async tidy({ images }) {
      const { items: uploads } = await call<{ items: Upload[] }>('GET', 'uploads')
      for (const { id } of uploads) await remove(`uploads/${id}`)
      const { items } = await call<{ items: Image[] }>('GET', 'images')
      for (const { id, name } of items) if (images.includes(name)) await remove(`images/${id}`)
      return undefined
    },
  }
  // The table maps each kind to the function for its own operation; the compiler cannot follow that through an index.
  return async (operation: Operation) =>
    await (table[operation.kind] as (of: Operation) => Promise<Accepted | undefined>)(operation)
}

/** The service responded, and did not accept a request. */
export class Refusal extends Error {}
