import { expect, it } from 'vitest'
import { poolOf } from '../../../mgmt/src/storage/types/ceph/ceph.rules.ts'
import { until } from '../../lib/wait.ts'
import { talk } from '../../system/terminal.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import { tolerate } from '../lab/health.ts'
import { lqxOn } from '../lab/lqx.ts'
import { chooseInMenu } from '../lab/menu.ts'
import { type CephSite, ERASING_FAULT, LONG, SLOWLY } from './site.ts'

/** A disk goes bad in a pool on two hosts with two disks each. The OSDs 0 and 1 are on the first host. */
export function repairsStage(site: CephSite, { allFailures }: { allFailures: boolean }): void {
  const { hosts } = site
  const ceph = (command: string) => site.tell(hosts.first, command)
  /** Makes one copy of an object unreadable, and has a regular scrub find that: one on request repairs nothing. */
  const damage = async (object: string) => {
    const pool = poolOf(site.poolId)
    const { pgid } = await site.ceph<{ pgid: string }>(hosts.first, `osd map ${pool} ${object}`)
    await ceph('tell osd.0 config set bluestore_debug_inject_read_err true')
    await ceph(`tell osd.0 injectdataerr ${pool} ${object}`)
    await ceph(`tell ${pgid} deep_scrub`)
  }

  it('repair a damaged copy automatically, and name its disk', LONG, async () => {
    await site.fill(hosts.first, 'intact')
    await damage('filled-0')
    expect((await site.problem('OSD_TOO_MANY_REPAIRS')).advice).toMatch(/^This concerns disk 0 [^,]*of \w/)
  })

  it('repair on request what is too much for that', LONG, async () => {
    await ceph('config set osd osd_scrub_auto_repair_num_errors 0')
    await damage('filled-1')
    const problem = await site.problem('PG_DAMAGED')
    expect(problem).toMatchObject({ repairable: true, advice: expect.stringMatching(/^This concerns disk 0 /) })
    await (await lqxOn(hosts.first))('pool repair mirror')
    expect(await ceph('pg ls')).not.toContain('inconsistent')
  })

  it('reconnect a disk whose placement groups are stuck in peering', LONG, async () => {
    const query = <T>(command: string) => site.ceph<T>(hosts.first, command)
    const group = await query<{ pgid: string; acting_primary: number }>(`osd map ${poolOf(site.poolId)} filled-2`)
    const dropMessages = (isOn: boolean) => ceph(`tell osd.${group.acting_primary} config set ms_blackhole_osd ${isOn}`)
    // Heartbeats are dropped too, and all OSDs are to stay up.
    await ceph('config set global osd_heartbeat_grace 600')
    await dropMessages(true)
    await ceph(`pg repeer ${group.pgid}`)
    // OSDs pass maps on to each other. One that gets the new map later would report to the primary, and end its wait.
    const haveAllReported = async () => {
      const isPeering = (await ceph('pg ls peering')).includes(group.pgid)
      await ceph("tell 'osd.*' get_latest_osdmap")
      return isPeering
    }
    await until('the group waits for messages that were lost', haveAllReported, SLOWLY)
    await dropMessages(false)
    const reconnects = 'journalctl --unit limiquantixd --grep "stuck in peering"'
    const hasReconnected = async () =>
      (await Promise.all(hosts.all.map(host => host.sh(reconnects)))).some(({ code }) => code === 0)
    await until('its host reconnects it', hasReconnected, SLOWLY)
    await ceph('config rm global osd_heartbeat_grace')
    await until('all groups have peered', async () => (await site.state()).completePercent === 100, SLOWLY)
    expect(await site.texts(hosts.first)).toBe('intact')
  })

  it('replace a failed disk without a spare one', LONG, async () => {
    tolerate(ERASING_FAULT)
    await expect(site.act(hosts.first, 'remove-disk', { disk: 0 })).rejects.toThrow('Add a disk first')
    await hosts.first.sh('systemctl stop limiquantix-ceph@osd.0')
    await site.problem('OSD_DOWN')
    await site.act(hosts.first, 'remove-disk', { disk: 0 })
    expect(await site.ceph(hosts.first, 'osd ls')).toEqual([1, 2, 3])
    await site.act(hosts.first, 'add-disks', { disks: ['sdb'] })
    expect((await site.whole(3)).disks).toHaveLength(4)
    expect(await site.texts(hosts.first)).toBe('intact')
  })

  it('name the pool before a factory reset', async () => {
    const terminal = await chooseInMenu(hosts.first, 'Factory reset')
    const dialogue = [
      [/Go back\nNumber: $/, '1'],
      [/part of the Ceph pool "mirror".*"lose data" to continue anyway: $/s, 'no'],
      [/Nothing was changed/, '1'],
    ] as const
    await talk(terminal, dialogue, SLOWLY.deadlineMs)
  })
  if (!allFailures) return

  it('replace a monitor whose store is damaged', LONG, async () => {
    tolerate(/limiquantix-ceph@mon/)
    const overwrite = 'echo damaged | tee /var/lib/ceph/mon/*/store.db/CURRENT'
    await hosts.machineOf(BRAVO).sh(`${overwrite} && systemctl restart 'limiquantix-ceph@mon.*'`)
    await until('it can be repaired', async () => (await site.problem('MON_DOWN')).repairable, SLOWLY)
    await site.act(hosts.first, 'repair', {})
    await site.whole(3)
  })
}
