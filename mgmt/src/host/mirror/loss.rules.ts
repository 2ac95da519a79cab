import type { HostMirror } from './mirror.schema.ts'

type Disk = HostMirror['lost'][number]

/** For example "/dev/sdb (Model, serial number X)". */
export function diskLabel({ disk, model, serial }: Disk): string {
  const words = [model, serial && `serial number ${serial}`].filter(Boolean).join(', ')
  return words === '' ? disk : `${disk} (${words})`
}

/** Names the failed disk, or the remaining one when the failed disk is not known. */
export function describeLoss({ members, lost }: Pick<HostMirror, 'members' | 'lost'>): string {
  const of = (state: (typeof members)[number]['state']) => members.find(member => member.state === state)
  const [failed, left, gone] = [of('failed'), of('active'), lost[0]]
  if (failed !== undefined) return `${diskLabel(failed)} has failed.`
  if (gone !== undefined) return `${diskLabel(gone)} is missing.`
  return left === undefined ? 'A disk is missing.' : `The disk paired with ${diskLabel(left)} is missing.`
}
