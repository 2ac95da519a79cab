import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'

/** Each use of a passphrase takes many seconds under emulation. */
const SLOW_MS = 420_000

/** The disk of an iSCSI target is listed under the name of its first path until multipathd has joined the paths. */
export const isJoinedIscsiDisk = ({ transport, path }: HostDisk): boolean =>
  transport === 'iscsi' && /^\/dev\/(mapper\/|dm-)/.test(path)

/** To the service, the unit `stuck` is an LVM command that still waits for the disk, so the next change keeps the lock. */
export const STUCK_LVM_COMMAND =
  'ln -s /usr/bin/tail /tmp/lvm && systemd-run --unit=stuck env /tmp/lvm -F $(lvm vgs --noheadings -o vg_name 2>/dev/null)'

/** Requests about pools and disks, by their names. */
export function poolRequests(context: StageContext) {
  const itemsOf = async <T>(path: string) => (await context.api.get<{ items: T[] }>(`/api/v1${path}`)).items
  const pool = async (name: string) => {
    const found = (await itemsOf<Pool>('/pools')).find(each => each.name === name)
    if (found === undefined) throw new Error(`there is no pool "${name}"`)
    return found
  }
  const send = (path: string, body: object, headers = {}) =>
    context.api.call<{ taskId: string }>('POST', `/api/v1${path}`, { body, headers, timeoutMs: SLOW_MS })
  const done = async (request: ReturnType<typeof send>) => {
    const { status, body, bytes } = await request
    if (status !== 202) throw new Error(`${status} ${bytes.toString()}`)
    await taskDone(context.api, body, SLOW_MS)
  }
  return {
    itemsOf,
    pool,
    send,
    done,
    act: async (name: string, action: string, body: object) =>
      await send(`/pools/${(await pool(name)).id}/actions/${action}`, body),
    async remove(name: string, query = '') {
      const path = `/api/v1/pools/${(await pool(name)).id}${query}`
      await done(context.api.call('DELETE', path, { headers: { 'if-match': '*' } }))
    },
    async disk(serial: string) {
      const [host] = await itemsOf<{ id: string }>('/hosts')
      const found = (await itemsOf<HostDisk>(`/hosts/${host?.id}/disks`)).find(each => each.serial === serial)
      if (found === undefined) throw new Error(`there is no disk "${serial}"`)
      return found
    },
    /** Waits for one of the two; true when the pool is online. */
    async isOnlineOrGone(name: string) {
      const find = async () => (await itemsOf<Pool>('/pools')).find(each => each.name === name)
      const isSettled = async () => ((await find())?.state.status ?? 'online') === 'online'
      await until('the pool is online, or gone', isSettled, { deadlineMs: 2 * SLOW_MS, everyMs: 3_000 })
      return (await find()) !== undefined
    },
    until: (name: string, what: string, holds: (state: Pool['state']) => boolean | undefined) =>
      until(
        `${name} ${what}`,
        async () => {
          const { state } = await pool(name)
          // The last error is a part of the report.
          if (!holds(state)) throw new Error(JSON.stringify(state))
          return true
        },
        { deadlineMs: SLOW_MS, everyMs: 2000 },
      ),
  }
}
