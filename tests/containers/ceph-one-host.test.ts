import { expect, it } from 'vitest'
import { CEPH_LAYER } from '../../image/containers/ceph.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { CEPH_FAULTS, CephSite, ERASING_FAULT, LONG, SLOWLY } from './ceph/site.ts'
import { onContainers } from './lab/suite.ts'

const POLL = { timeout: SLOWLY.deadlineMs, interval: SLOWLY.everyMs }
const options = { name: 'ceph-one-host', tolerated: [...CEPH_FAULTS, ERASING_FAULT], layers: [CEPH_LAYER] }

/** The procedures of `docs/ceph.md` that need no other host. */
onContainers('a pool on one disk', options, hosts => {
  const site = new CephSite(hosts)
  const sh = async (command: string) => {
    const { code, output } = await hosts.first.sh(`export CEPH_CONF=/var/lib/ceph/ceph.conf; ${command}`, LONG.timeout)
    expect(code, output).toBe(0)
    return output.trim()
  }

  it('has its working disk replaced', LONG, async () => {
    site.poolId = await site.run(hosts.first, '/pools', {
      name: 'single',
      source: { type: 'ceph', disks: ['sdb'], copies: 1 },
    })
    await site.fill(hosts.first, 'kept')
    await site.act(hosts.first, 'add-disks', { disks: ['sdc'] })
    await site.act(hosts.first, 'remove-disk', { disk: 0 })
    expect((await site.whole(1)).disks).toMatchObject([{ number: 1 }])
    expect(await site.texts(hosts.first)).toBe('kept')
  })

  it('serves only clients that encrypt their traffic, although its disks are not encrypted', LONG, async () => {
    const list = (mode: string) =>
      sh(
        `timeout 20 rados --ms-client-mode=${mode} -p $(ceph osd pool ls | grep limiquantix) ls >/dev/null 2>&1; echo $?`,
      )
    expect([await list('secure'), await list('crc')].map(text => text.endsWith('0'))).toEqual([true, false])
  })

  it('is removed while it is offline, and used again as an existing one', LONG, async () => {
    await sh("systemctl stop 'limiquantix-ceph@mon.*'")
    await expect.poll(async () => (await hosts.named<Pool>('pools', 'single')).state.status, POLL).toBe('offline')
    const removal = await hosts.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${site.poolId}?forget=true`)
    await taskDone(hosts.api, removal, SLOWLY.deadlineMs)
    await sh('/usr/lib/limiquantix/ceph start')

    const pool = await sh('ceph osd pool ls 2>/dev/null | grep limiquantix')
    const key = await sh('ceph auth get-key client.limiquantix 2>/dev/null')
    const source = { type: 'ceph', monitors: [hosts.first.address], user: 'limiquantix', pool }
    site.poolId = await site.run(hosts.first, '/pools', { name: 'again', source, key })
    // Recovering volumes maps them, which containers cannot do.
    expect(await sh(`CEPH_POOL=${pool} ${site.client} texts 2>/dev/null`)).toBe('kept')
  })
})
