import { expect } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import type { Snapshot } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../../system/backup-requests.ts'
import { HOST_NAME, StageContext } from '../../system/context.ts'
import { mainPidOf } from '../../system/guard.ts'
import { ProtectedVms } from '../../system/protected-vms.ts'
import { HAS_CAUGHT_UP } from '../../system/stages/high-availability.ts'
import { BRAVO, BUSY_MS, CHARLIE, type Other, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

/** A cluster whose first host only serves the API, so that all VMs fail over between the other two. */
export class Site {
  readonly hosts: ContainerHosts
  readonly vms: ProtectedVms
  /** Its machine is `host`. */
  readonly context = new StageContext()
  readonly requests = new BackupRequests(this.context)
  /** The host that has the VMs, and the other one. */
  host: Other = CHARLIE
  spare: Other = BRAVO
  poolId = ''

  constructor(hosts: ContainerHosts) {
    this.hosts = hosts
    this.vms = new ProtectedVms(hosts)
  }

  async start(): Promise<void> {
    const { hosts, vms } = this
    for (const other of [BRAVO, CHARLIE]) await hosts.bootAndJoin(other)
    await vms.start('interruptions')
    Object.assign(this.context, { api: hosts.api, machine: hosts.machineOf(this.host), taskMs: BUSY_MS })
    this.poolId = (await hosts.named<Pool>('pools', 'nas')).id
    await this.run(`/hosts/${await vms.hostId(HOST_NAME)}/actions/enter-maintenance`)
  }

  run = (path: string, body: object = {}) => this.requests.done(this.requests.post(path, body))
  hostId = () => this.vms.hostId(this.host.name)
  snapshotsOf = ({ id }: { id: string }) => this.hosts.list<Snapshot>(`vms/${id}/snapshots`)

  swapHosts(): void {
    Object.assign(this, { host: this.spare, spare: this.host })
    this.context.machine = this.hosts.machineOf(this.host)
  }

  /** Cuts the power of the host as soon as `begin` has made it switch the first disk of this VM to another file. */
  async cutPowerAtSwitch(vmId: string, begin: () => Promise<unknown>): Promise<void> {
    const { context } = this
    const volumeId = (await this.requests.vm(vmId)).config.disks[0]?.volumeId
    const [file = ''] = (await context.api.get<Volume>(`/api/v1/volumes/${volumeId}`)).state.files
    const isUnchanged = `[ ${file.replace(/\.\d+\.qcow2$/, '.qcow2')} -ef ${file} ]`
    await context.run(isUnchanged)
    const pid = await mainPidOf(context.machine, 'limiquantixd')
    // Powering off takes longer than the rest of the operation would.
    const frozen = context.run(
      `renice -n -20 $$; while ${isUnchanged}; do sleep 0.01; done; kill -STOP ${pid}`,
      BUSY_MS,
    )
    await Promise.all([frozen, begin()])
    await context.machine.off()
    this.swapHosts()
  }

  async untilIdle({ id }: { id: string }, power: Vm['state']['power'] = 'running'): Promise<void> {
    const idle = { hostName: this.host.name, power, taskId: null, problem: null }
    await expect.poll(async () => (await this.requests.vm(id)).state, { interval: soon.everyMs }).toMatchObject(idle)
  }

  /** The failed host returns, and discards the VMs that it has lost. */
  async bootSpare(): Promise<void> {
    const machine = await this.hosts.boot(this.spare)
    await this.hosts.allOnline()
    await until('it has caught up', async () => (await machine.sh(HAS_CAUGHT_UP)).code === 0, soon)
    await until(
      'it has no VMs',
      async () => (await machine.sh('virsh -q list --all --uuid')).output.trim() === '',
      soon,
    )
  }
}
