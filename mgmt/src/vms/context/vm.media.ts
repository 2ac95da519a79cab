import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { ImagePort } from '../../storage/storage.port.ts'
import type { StoredVm } from '../vm.store.ts'
import type { StepTools } from './vm.tools.ts'

/**
 * The images in the CD drives of a VM. Its record names them by the ids that they have on its host, where they may be copies;
 * users know them by the ids of the originals.
 */
export const DRIVES = ['cdromImageId', 'driversImageId'] as const
export type Drive = (typeof DRIVES)[number]
type Media = { [Key in Drive]?: string | null | undefined }

const changed = <T extends Media>(config: T, idOf: (id: string) => string): T => {
  const { cdromImageId, driversImageId } = config
  // The same object where nothing changes, because views are cached by it.
  const stays = (id: string | null | undefined) => !id || idOf(id) === id
  if (stays(cdromImageId) && stays(driversImageId)) return config
  return {
    ...config,
    ...(cdromImageId && { cdromImageId: idOf(cdromImageId) }),
    ...(driversImageId && { driversImageId: idOf(driversImageId) }),
  }
}

export const imagesOf = ({ cdromImageId, driversImageId }: Media): string[] =>
  [cdromImageId, driversImageId].flatMap(id => id ?? [])

/** As users know them. */
export function shownMedia<T extends { config: VmConfig }>(record: T, storage: Pick<ImagePort, 'shownImage'>): T {
  const config = changed(record.config, storage.shownImage)
  return config === record.config ? record : { ...record, config }
}

/** As this host knows them, as far as it has them. */
export const mediaHere = <T extends Media>(wanted: T, storage: Pick<ImagePort, 'imageHere'>): T =>
  changed(wanted, storage.imageHere)

/** Whether this host has an image. */
export const isImageHere = async (imageId: string, storage: Pick<ImagePort, 'imageForVm'>): Promise<boolean> =>
  await storage.imageForVm(imageId).then(
    () => true,
    error => {
      if (error instanceof ApiError && error.code === 'not_found') return false
      throw error
    },
  )

/** Copies those to this host that only others have, as part of a task on the VM. */
export async function bringMedia({ records, storage }: StepTools, vm: StoredVm, task: TaskContext): Promise<void> {
  const { cdromImageId, driversImageId } = vm.config
  const here = new Map<string, string>()
  for (const id of [cdromImageId, driversImageId]) if (id) here.set(id, await storage.bringImage(id, task))
  if ([...here].every(([id, own]) => id === own)) return
  await records.update(vm.id, ({ config }) => ({ config: changed(config, id => here.get(id) ?? id) }))
}
