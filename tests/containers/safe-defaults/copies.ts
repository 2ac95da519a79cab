import { afterAll, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/api-types.ts'
import { HOST_NAME } from '../../system/context.ts'
import { probesOf } from '../../system/probes.ts'
import type { NfsExport } from '../../system/three-hosts.ts'
import { POLL } from '../quorum/site.ts'
import type { Site } from './site.ts'

const ADDRESS = '10.0.2.110'
/** The exit code of timeout(1). */
const TIMED_OUT = 124

/** Leaves the guest `db-test` running on the first host. */
export function copiesStage(site: Site): void {
  const { lqx, refusal, vm, hosts } = site
  let vault: NfsExport | undefined
  afterAll(() => vault?.stop())

  it('the clone of a filtered VM is filtered', async () => {
    const { inGuest, listen, connect, untilOpen } = probesOf(site.context)
    await lqx(`vm create db --image guest --disk 1G --network uplink --cpus 1 --memory 128M --host ${HOST_NAME}`)
    await lqx('security-group create closed --vms db --rules direction=inbound,protocol=tcp,ports=22')
    await lqx(`vm clone db --name db-test --host ${HOST_NAME}`)
    await lqx('vm start db-test')
    const clone = { vm: await vm('db-test') }
    await inGuest(clone, `killall udhcpc; ip address flush dev eth0; ip address add ${ADDRESS}/24 dev eth0`)
    await listen(clone)
    await untilOpen(ADDRESS, 22)
    expect(await connect(ADDRESS, 80)).toBe(TIMED_OUT)
  })

  it('a new disk keeps a VM highly available', async () => {
    // Only the first of two hosts votes, so its VMs are eligible, and protected once they are on the other.
    const status = async () => (await vm('db-test')).state.highAvailability
    await expect.poll(status, POLL).toMatchObject({ protected: false, eligible: true })
    await lqx('vm disk add db-test --size 1G')
    expect(await refusal('vm disk add db-test --size 1G --pool local')).toContain('--accept-loss failover')
    const [first, ...added] = (await vm('db-test')).config.disks
    expect(added).toMatchObject([{ poolId: first?.poolId }])
    expect(await lqx('vm list --name db-test --columns protections | cat')).toBe('filter,failover')
  })

  it('a backup job includes the settings, and a restored copy is disconnected and filtered', async () => {
    vault = await hosts.startNfs()
    const body = { name: 'offsite', location: vault.source, passphrase: 'a passphrase for the test' }
    await lqx(`backup-target create --body '${JSON.stringify(body)}'`)
    await lqx('backup-job create nightly --backup-target offsite --vms db --schedule-every day')
    await lqx('backup-job run nightly')
    expect(await lqx('backup-target settings show offsite --json')).toMatch(/"id"/)
    const [backup] = await hosts.list<Backup>('backups')
    await lqx(`backup restore offsite ${backup?.id} --name db-copy --host ${HOST_NAME} --yes`)
    expect(await site.context.virsh('dumpxml db-copy')).toContain("<link state='down'/>")
    expect((await vm('db-copy')).state.protections).toContain('filter')
  })
}
