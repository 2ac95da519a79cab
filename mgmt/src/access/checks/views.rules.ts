import type { Backup } from '../../backups/catalog/backup.schema.ts'
import { projectIdOf } from '../../core/api/project-id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Network } from '../../network/network.schema.ts'
import type { Image, Pool, Volume } from '../../storage/storage.schema.ts'

/** Resources as members of projects see them. Fields that the API always returns are emptied instead of removed. */

interface Viewer {
  seesRef(ref: { kind: string; id: string }): boolean
}

/** Only its free space: the rest tells where it is, and what others store. */
export function pool({ config: { source: _, ...config }, state, ...rest }: Pool): Pool {
  const { hosts: _hosts, ...kept } = state
  const usage = { capacityBytes: state.availableBytes, usedBytes: 0, provisionedBytes: 0 }
  const problem = state.problem && 'The pool has a problem. Ask an administrator.'
  return { ...rest, config, state: { ...kept, ...usage, problem, alert: 'none', taskId: null } }
}

export const volume = ({ state, ...rest }: Volume): Volume => ({ ...rest, state: { ...state, files: [] } })

/** The number of its copies would be that of the hosts. */
export const image = ({ state, ...rest }: Image, viewer: Viewer): Image => ({
  ...rest,
  state: { ...state, poolIds: state.poolIds?.filter(id => viewer.seesRef({ kind: 'pools', id })) },
})

/** The counts of a shared network include the VMs of other projects. */
export function network({ state, ...rest }: Network, viewer: Viewer): Network {
  const isOwn = viewer.seesRef({ kind: 'projects', id: projectIdOf(rest) })
  return { ...rest, state: { ...state, bridge: '', ...(!isOwn && { leases: 0, usedBy: 0 }) } }
}

/** An installation may have the name of a host, and a hold has the notes of an administrator. */
export const backup = ({ installation: _, hold, ...rest }: Backup): Backup => ({
  ...rest,
  ...(hold && { hold: { at: hold.at, by: '', reason: '' } }),
})

/** The log describes the work of hosts. */
export const task = (whole: Task): Task => ({ ...whole, log: [] })
