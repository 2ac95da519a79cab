import type { VmConfig } from '../../model/vms/vm.schema.ts'

/**
 * How a VM is organised, operated and protected, as opposed to what its guest sees. Its earlier states do not bring
 * these back: tags and folders decide about its backups, security groups, schedules and grants.
 */
export const CURRENT_SETTINGS = [
  'description',
  'tags',
  'folderId',
  'template',
  'protected',
  'autostart',
  'startOrder',
  'restartElsewhere',
  'syncClock',
  'resourcePoolId',
  'minMemoryMiB',
] as const satisfies readonly (keyof VmConfig)[]

const isCurrent = (key: string) => CURRENT_SETTINGS.some(each => each === key)

/** The config after a revert or a restore in place: the hardware of `then`, and the other settings of `now`. */
export function withCurrentSettings(now: VmConfig, then: VmConfig): VmConfig {
  const entries = [
    ...Object.entries(then).filter(([key]) => !isCurrent(key)),
    ...Object.entries(now).filter(([key]) => isCurrent(key)),
  ]
  // Each key comes from one of two complete configs.
  return Object.fromEntries(entries) as VmConfig
}
