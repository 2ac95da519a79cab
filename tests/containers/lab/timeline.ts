import { join } from 'node:path'
import { expect } from 'vitest'
import { openHostDatabase } from '../../../mgmt/src/core/store/host-database.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Timeline } from '../../../mgmt/src/timeline/timeline.schema.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../../system/context.ts'
import { CHARLIE, soon } from '../../system/three-hosts.ts'
import { SHARED } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'

const STATE = '/var/lib/limiquantix'
const CHANGE = 'admin changed anywhere'

/** Checks of the timeline, for a cluster in which bravo has the VM "anywhere". */
export function timelineChecks(hosts: ContainerHosts) {
  const timeline = (query: string) => hosts.api.get<Timeline>(`/api/v1/timeline?${query}`)
  const verify = async (): Promise<Task> => {
    const { taskId } = await hosts.api.post<{ taskId: string }>('/api/v1/audit/actions/verify')
    const ended = async () => {
      const task = await hosts.api.get<Task>(`/api/v1/tasks/${taskId}?wait=10`)
      return task.endedAt === null ? undefined : task
    }
    return await until('the verification ends', ended, soon)
  }

  return {
    async expectChangeCopied(): Promise<void> {
      await hosts.api.change('PATCH', '/api/v1/vms/anywhere', { memoryMiB: 384 })
      const isCopied = async () => (await hosts.first.sh(`grep -qaF '${CHANGE}' ${STATE}/host.db*`)).code === 0
      await until('the first host has a copy', isCopied, soon)
      const { status, log } = await verify()
      expect(status, JSON.stringify(log)).toBe('succeeded')
    },

    /** After bravo and charlie were killed, so without quorum. */
    async expectEntriesOfLostHost(): Promise<void> {
      const { items, gaps } = await timeline('object=anywhere')
      expect(items.filter(({ host }) => host?.name === 'bravo')).toEqual(
        expect.arrayContaining([
          expect.objectContaining({
            sentence: CHANGE,
            changes: [{ field: 'memoryMiB', from: '256', to: '384', hidden: false }],
          }),
          expect.objectContaining({ sentence: expect.stringMatching(/^admin created .*anywhere$/), kind: 'task' }),
        ]),
      )
      expect(gaps).toMatchObject([
        { hostName: 'bravo', reason: 'not-responding', copiedUntil: expect.any(String) },
        { hostName: 'charlie', reason: 'not-responding' },
      ])
    },

    /** After charlie has returned, and bravo was declared gone. */
    async expectChangedRowFound(): Promise<void> {
      const charlie = hosts.machineOf(CHARLIE)
      const run = async (command: string) => expect(await charlie.sh(command)).toMatchObject({ code: 0 })
      const hasCaughtUp = async () =>
        (await charlie.sh(`grep -qaF 'created the token taken' ${STATE}/host.db*`)).code === 0
      await until('charlie has what happened without it', hasCaughtUp, soon)
      expect((await timeline('object=anywhere')).items.map(({ sentence }) => sentence)).toContain(CHANGE)

      await run(`systemctl stop limiquantixd && mv ${STATE}/host.db* /lab/shared/`)
      const db = openHostDatabase(join(SHARED, 'host.db'))
      db.exec("UPDATE link SET body = replace(body, 'admin logged in', 'eve logged in')")
      db.close()
      await run(`mv /lab/shared/host.db* ${STATE}/ && systemctl start limiquantixd`)
      await charlie.started()
      await until('charlie responds', async () => (await timeline('limit=1')).gaps.length === 0, soon)

      const { status, log } = await verify()
      const found = log.map(({ message }) => message).filter(message => message.endsWith('was changed.'))
      expect([status, found]).toEqual(['failed', expect.arrayContaining([expect.stringMatching(/^charlie: /)])])
      expect(found.filter(message => message.startsWith(`${HOST_NAME}: `))).toEqual([])
      const isRaised = async () => (await timeline('status=critical&search=verification')).items.length > 0
      await until('the alert is raised', isRaised, soon)
    },
  }
}
