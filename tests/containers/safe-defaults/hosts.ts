import { expect, it } from 'vitest'
import type { Host, JoinCode } from '../../../mgmt/api-types.ts'
import { ApiClient } from '../../lib/api.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { HOST_NAME, PASSWORD } from '../../system/context.ts'
import { ProtectedVms } from '../../system/protected-vms.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import { lqxOn } from '../lab/lqx.ts'
import { administratorAt, domainsOn, POLL, sharedPool } from '../quorum/site.ts'
import { EMPTY, type Site } from './site.ts'

/** Ends with a highly available cluster, in which a schedule of bravo is about to run. */
export function joiningStage({ hosts, lqx }: Site): void {
  const createPool = sharedPool(hosts)

  it('a host joins with a schedule that stops the VMs with a tag', async () => {
    const { url, fingerprint, setupCode } = await hosts.boot(BRAVO)
    const api = await ApiClient.connect(url, fingerprint)
    await api.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: BRAVO.name })
    const atBravo = await lqxOn(hosts.machineOf(BRAVO))
    await atBravo(`vm create desk ${EMPTY} --tags office --start`)
    await atBravo('schedule create evening --action stop --tags office --schedule-every day')
    await lqxOn(hosts.first)
    await lqx(`vm create payroll ${EMPTY} --tags office --disk 1G --start`)
    const { code }: JoinCode = JSON.parse(await atBravo('cluster code create --json'))
    await hosts.join(BRAVO, { state: 'ready', code })

    await createPool(2)
    await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    await lqx('cluster high-availability edit --enabled')
    const soon = new Date(Date.now() + 90_000).toISOString().slice(11, 16)
    await lqx(`schedule edit evening --schedule-time ${soon}`)
  })
}

export function plannedWorkStage({ hosts, lqx, refusal, vm }: Site): void {
  const running = () => domainsOn(hosts.first, 'state-running')

  it("the schedule of the host that has joined leaves the cluster's VMs alone", async () => {
    await expect.poll(() => domainsOn(hosts.machineOf(BRAVO), 'state-running'), POLL).not.toContain('desk')
    expect(await lqx('task list --columns title')).not.toMatch(/stop.*payroll/i)
    expect(await running()).toContain('payroll')
  })

  it('a VM does not start beyond the memory of its host', async () => {
    const { state } = await hosts.api.get<Host>(`/api/v1/hosts/${BRAVO.name}`)
    const memory = Math.round(0.6 * Number(state.memory?.budgetMiB))
    for (const name of ['large-1', 'large-2'])
      await lqx(`vm create ${name} --host ${BRAVO.name} --cpus 1 --memory ${memory}M --firmware bios`)
    await lqx('vm start large-1')
    expect(await refusal('vm start large-2')).toMatch(/memory/)
    expect(await domainsOn(hosts.machineOf(BRAVO), 'state-running')).toEqual(['large-1'])
    await lqx('vm delete desk large-1 large-2 --force --yes')
  })

  it('maintenance mode does not stop a guest that fails to shut down', async () => {
    await lqx(`host guest-shutdown set ${HOST_NAME} --timeout-seconds 10`)
    expect(await refusal(`host enter-maintenance ${HOST_NAME}`)).toMatch(/payroll.*--accept-loss uptime/s)
    expect(await refusal(`host enter-maintenance ${HOST_NAME} --accept-loss uptime`, 5)).toContain('payroll')
    expect(await running()).toContain('payroll')
    await lqx('vm stop payroll')
  })

  it('maintenance mode migrates a running guest', async () => {
    const vms = new ProtectedVms(hosts)
    if ((await vm('db-test')).state.hostName !== HOST_NAME) await lqx(`vm migrate db-test ${HOST_NAME}`)
    const boot = await vms.bootOf(await vm('db-test'))
    await lqx(`host enter-maintenance ${HOST_NAME}`)
    expect([await running(), await domainsOn(hosts.machineOf(BRAVO), 'state-running')]).toEqual([[], ['db-test']])
    expect(await vms.bootOf(await vm('db-test'))).toBe(boot)
    await lqx(`host exit-maintenance ${HOST_NAME}`)
  })
}

export function failedHostStage({ hosts, lqx, vm, snapshotsOf }: Site): void {
  it('removing a failed host keeps its VMs on shared storage, with their snapshots and their TPM', async () => {
    const bravo = hosts.machineOf(BRAVO)
    const tpmOf = async (host: typeof bravo, id: string) =>
      (await host.sh(`cat /var/lib/libvirt/swtpm/${id}/tpm2/tpm2-00.permall | sha256sum`)).output
    await lqx(
      `vm create erp --host ${BRAVO.name} --cpus 1 --memory 256M --firmware uefi --tpm --disk 1G,pool=nas --protected`,
    )
    await lqx('vm start erp && lqx vm stop erp db-test')
    await lqx('vm snapshot create erp monday')
    const { id } = await vm('erp')
    const tpm = await tpmOf(bravo, id)
    expect(tpm).not.toContain('No such file')
    // High availability would take the VM over first.
    await lqx('cluster high-availability edit --no-enabled')
    await bravo.off()
    const alpha = await administratorAt(hosts.first)
    await alpha.lost(BRAVO.name)
    await expect.poll(async () => (await alpha.recoveryPreview(BRAVO.name)).problem, POLL).toBeNull()
    await lqx(`cluster member declare-gone ${BRAVO.name} --confirm-name ${BRAVO.name} --yes`)
    await alpha.untilVm('erp', { hostName: HOST_NAME, power: 'off' })
    expect(await snapshotsOf('erp')).toMatchObject([{ name: 'monday' }])
    expect(await tpmOf(hosts.first, id)).toBe(tpm)
    await lqx('vm start erp && lqx vm stop erp')
  })
}
