import { expect, it } from 'vitest'
import type { FailoverState } from '../../mgmt/src/model/members/failover.schema.ts'
import { LARGEST_RULES } from '../../mgmt/src/testing/largest-group.ts'
import type { ApiClient } from '../lib/api.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { GUARD, leaseAgeOf } from '../system/guard.ts'
import { guestConsole } from '../system/guest-console.ts'
import { BRAVO, BUSY_MS, CHARLIE } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, LONG, POLL, sharedPool } from './quorum/site.ts'

const HIGH_AVAILABILITY = '/api/v1/cluster/high-availability'
const MIB = 1024 ** 2
const QUOTA_BYTES = 24 * MIB
const RECORD_BYTES = 435 * 1024
const ETCD = '/run/limiquantix/etcd'
/** The service writes the file again, but leaves a running etcd alone. */
const LOWER_QUOTA = [
  `sed -i 's/"quota-backend-bytes": [0-9]*/"quota-backend-bytes": ${QUOTA_BYTES}/' ${ETCD}/config.json`,
  'systemctl restart limiquantix-etcd',
  'until ss -Hltn sport = :2379 | grep -q .; do sleep 1; done',
  'systemctl restart limiquantixd',
].join(' && ')

onContainers('three hosts with a small cluster database', { name: 'shared-limits' }, hosts => {
  const createPool = sharedPool(hosts)
  let alpha: Administrator
  const output = async (command: string, host = hosts.first) => (await host.sh(command, BUSY_MS)).output.trim()

  it('have a protected VM', LONG, async () => {
    for (const other of [BRAVO, CHARLIE]) await hosts.bootAndJoin(other)
    alpha = await administratorAt(hosts.first)
    for (const host of hosts.all) {
      await expect.poll(() => alpha.untilWhole(3), POLL).toBeUndefined()
      expect(await host.sh(LOWER_QUOTA, BUSY_MS)).toMatchObject({ code: 0 })
    }
    await alpha.untilWhole(3)
    await createPool(3)
    await alpha.createVm('web', BRAVO.name)
    await alpha.api.change('PATCH', HIGH_AVAILABILITY, { enabled: true })
    const leases = async () =>
      (await alpha.api.get<FailoverState>(HIGH_AVAILABILITY)).hosts.filter(({ vms }) => vms > 0)
    await expect.poll(leases, POLL).toHaveLength(1)
  })

  it('renew its lease, and serve another project, during loops of the largest edits', LONG, async () => {
    const bravo = hosts.machineOf(BRAVO)
    const memberOf = async (name: string) => {
      await alpha.api.post('/api/v1/projects', { name })
      const wanted = { name, role: 'none' }
      const { token, secret } = await alpha.api.post<{ token: { id: string }; secret: string }>(
        '/api/v1/tokens',
        wanted,
      )
      await alpha.api.post('/api/v1/grants', { tokenId: token.id, roleId: 'administrator', projectId: name })
      return alpha.api.as(secret)
    }
    const editor = async (api: ApiClient, name: string, rules: object[]) => {
      const { id } = await api.post<{ id: string }>('/api/v1/security-groups', { name, rules })
      const headers = { 'if-match': '*' }
      let edits = 0
      return () =>
        api.ok('PATCH', `/api/v1/security-groups/${id}`, { headers, body: { description: `edit ${++edits}` } })
    }
    const ofCustomer = await editor(await memberOf('acme'), 'runaway', LARGEST_RULES)
    const ofAdministrator = await editor(alpha.api, 'large', LARGEST_RULES)
    const editSmall = await editor(await memberOf('zenith'), 'small', [])
    const guardLog = () => output(`journalctl -q -u ${GUARD} -p warning -o cat`, bravo)
    const logged = await guardLog()

    const counts = { written: 0, refused: 0 }
    let isOver = false
    const seen = { leaseMs: 0, fileBytes: 0 }
    const failures: string[] = []
    const sample = async () => {
      await editSmall()
      seen.leaseMs = Math.max(seen.leaseMs, await leaseAgeOf(bravo))
      const fileBytes = Number(await output('stat -c %s /var/lib/limiquantix/etcd/member/member/snap/db'))
      seen.fileBytes = Math.max(seen.fileBytes, fileBytes)
    }
    const hasEnded = async () => {
      await sample().catch(error => failures.push(String(error)))
      return isOver
    }
    const observe = () => until('the loops have ended', hasEnded, { deadlineMs: LONG.timeout, everyMs: 2_000 })
    const refused = (error: unknown) => {
      expect(String(error)).toContain('too many large changes')
      counts.refused++
    }
    const write = async () => {
      while (counts.refused < 100 && counts.written < 200) await ofCustomer().then(() => counts.written++, refused)
      expect(counts.refused).toBe(100)
      for (; counts.written * RECORD_BYTES < 1.25 * QUOTA_BYTES; counts.written++) await ofAdministrator()
    }
    await Promise.all([
      observe(),
      write().finally(() => {
        isOver = true
      }),
    ])
    console.log(counts, seen)
    expect(failures).toEqual([])
    // etcd allocates its file in steps of 16 MiB.
    expect(seen.fileBytes).toBeLessThan(QUOTA_BYTES)
    expect(seen.leaseMs).toBeLessThan(10_000)
    expect(await guardLog()).toBe(logged)
    expect(await output('virsh -q domstate web', bravo)).toBe('running')
    const alert = await alpha.alert(`Requests keep being refused at the limit of large changes on ${HOST_NAME}`)
    expect(alert.message).toContain('token:acme')
  })

  it('keep only the end of what a guest prints to its serial port', LONG, async () => {
    const context = Object.assign(new StageContext(), { machine: hosts.first, api: alpha.api, taskMs: BUSY_MS })
    const { id: imageId } = await uploadImage(alpha.api, { name: 'loud', kind: 'disk', path: GUESTS.disk })
    const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
    const vm = await context.createVm({ name: 'loud', hostId: HOST_NAME, memoryMiB: 128, disks, start: true })
    using serial = await guestConsole(context, vm)
    await serial.command('sh seq 100000 200000; echo printed=$((1))', /printed=1/, BUSY_MS)
    const logs = `/var/lib/limiquantix/serial/${vm.id}.log*`
    expect(Number(await output(`cat ${logs} | wc -c`))).toBeLessThanOrEqual(MIB / 2)
    expect(Number(await output(`cat ${logs} | grep -c '^1999'`))).toBeGreaterThan(90)
  })
})
