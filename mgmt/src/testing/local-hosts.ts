import { join } from 'node:path'
import { pino } from 'pino'
import { recordPlan } from '../cluster/join/join.plan.ts'
import type { JoinAdmission } from '../cluster/join/join.schema.ts'
import { readAuthority } from '../cluster/membership/authority.ts'
import { activate, enterCluster } from '../cluster/membership/entering.ts'
import { formCluster, type Self } from '../cluster/membership/forming.ts'
import { leaveCluster } from '../cluster/membership/leaving.ts'
import { type LocalMember, openLocalMember } from '../cluster/membership/local-member.ts'
import { peerOfMember } from '../cluster/membership/member.addresses.ts'
import { membershipFiles } from '../cluster/membership/membership.ts'
import { type KindStore, openKind } from '../core/kinds/kind-store.ts'
import { exchangeableStore } from '../core/store/exchangeable.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import { vmKind } from '../model/vms/vm.kind.ts'
import type { VmConfig } from '../model/vms/vm.schema.ts'
import { processMember } from '../system/etcd/member.process.ts'
import { SMALL_VM } from './stored-values.ts'

const log = pino({ level: process.env.LOG_LEVEL ?? 'silent' })

/** The persistent data of a host. */
export interface HostSettings {
  id: string
  name: string
  directory: string
  /** Path of etcd. */
  program: string
  ports: Self['ports']
}

/** The part of a host that belongs to clusters, without the rest of the service. */
export interface LocalHost {
  readonly local: LocalMember
  readonly self: Self
  vmNames(): Promise<string[]>
  createVm(name: string): Promise<{ id: string; revision: number }>
  vms: KindStore<VmConfig>
  form(): Promise<void>
  admission(): Promise<JoinAdmission>
  enter(admission: JoinAdmission): Promise<string[]>
  leave(): Promise<void>
  close(): Promise<void>
}

/** Starts a host with its persistent data. `change` lets a test interfere. */
export async function startHost(settings: HostSettings, change = (local: LocalMember) => local): Promise<LocalHost> {
  const { id: hostId, name, directory, program, ports } = settings
  const files = membershipFiles(directory)
  const addresses = ['127.0.0.1']
  const voter = processMember(program, {
    dataDir: join(directory, 'etcd'),
    listen: { client: `https://127.0.0.1:${ports.store}`, peer: `https://127.0.0.1:${ports.storePeers}` },
    tls: files,
    isVolatile: true,
  })
  const hostStore = openSqliteStore(join(directory, 'state.db'))
  const store = exchangeableStore(hostStore)
  const local = change(
    await openLocalMember({ files, hostId, addresses, store, hostStore, voter, votesAlone: false, log }),
  )
  const self: Self = { name, addresses, port: 443, version: '1', level: 1, ports }
  const vms = openKind({ store, log, owns: record => record.hostId === hostId }, vmKind)
  if (local.current !== undefined) {
    const own = { id: hostId, ...self }
    if (local.current.membership.endpoints.some(endpoint => endpoint.hostId === hostId))
      await voter.start({ hostId, token: '', peers: [peerOfMember(own)], joins: true }, {})
    await local.current.store.synced(AbortSignal.timeout(60_000))
    await activate(local)
  }
  return {
    local,
    self,
    vms,
    vmNames: async () => (await vms.list()).map(vm => vm.name).sort(),
    createVm: vm => vms.create({ name: vm, config: SMALL_VM, phase: 'ready', hostId }),
    form: () => formCluster(local, self),
    async admission() {
      if (local.current === undefined) throw new Error(`${name} is no member`)
      const { clusterId, generation, endpoints } = local.current.membership
      return { clusterId, generation, endpoints, authority: await readAuthority(files) }
    },
    async enter(admission) {
      const { changes } = await enterCluster(local, admission, self, (inventory, records) =>
        recordPlan(inventory, { id: hostId, name, records, isOff: () => true }),
      )
      return changes
    },
    leave: () => leaveCluster(local),
    async close() {
      await store.close()
      await hostStore.close()
      await voter.stop()
    },
  }
}
