import assert from 'node:assert/strict'
import { bmcRecord } from '../../../cluster/failover/bmc/bmc.store.ts'
import { memberKey } from '../../../cluster/membership/member.store.ts'
import { CLUSTER_PORTS } from '../../../cluster/tcp-ports.ts'
import { ALL_RECORDS, keyOf } from '../../../core/kinds/keys.ts'
import { ORIGIN } from '../../../core/store/replicated/messages.ts'
import { type Voter, votersPlan } from '../../../core/store/replicated/voters.plan.ts'
import type { LostStorageResponse } from '../../../model/members/failover.schema.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { poolFencingRecord } from '../../../storage/fencing/fence.kind.ts'
import type { FenceMethod } from '../../../storage/fencing/fence.schema.ts'
import { toBase64 } from '../../../system/etcd/client.ts'
import { advance, elapsed, forgetTimers, type Life, later, within } from '../clock.ts'
import { EtcdGroup } from '../etcd.group.ts'
import { beat } from '../etcd.runner.ts'
import { wake, world } from '../machines.ts'
import { randomFrom } from '../random.ts'
import { type SimulatedBmc, storedBmcOf } from './bmcs.ts'
import { Computer, createStorage, type Qemu } from './computer.ts'
import type { SimulatedPool } from './fences.ts'
import { OTHER_VMS, POOL_ID, poolOf } from './pools.ts'
import { runEarlierService, runService, type Setting, startGuard } from './programs.ts'
import type { VmRecord } from './vms.ts'

const BOOT_MS = 20_000
const idOf = (kind: number, number: number) => `0000000${kind}-0000-4000-8000-${String(number).padStart(12, '0')}`

export interface ClusterOptions {
  seed: number
  hosts: number
  /** The first host runs an earlier version. */
  isMixed?: boolean
  hasBmcs?: boolean
  fence?: FenceMethod | undefined
  /** The second host is a witness, and the others are in two zones. */
  hasZones?: boolean
  /** Each host also has a VM in the other pool. */
  hasTwoPools?: boolean
  lostStorage?: LostStorageResponse | undefined
  trace(text: string): void
}

/** The voters that the product chooses. */
function votersOf(computers: readonly Computer[]): Computer[] {
  const hosts = computers.map(({ id, zone, isWitness }) => ({ hostId: id, zone, isWitness, isAlive: true }))
  let voters: Voter[] = hosts.slice(0, 1).map(({ hostId }) => ({ hostId, isLearner: false }))
  for (let step = votersPlan(hosts, voters); step !== undefined; step = votersPlan(hosts, voters)) {
    const { hostId } = step
    voters = voters.filter(each => each.hostId !== hostId)
    if (step.do !== 'remove') voters.push({ hostId, isLearner: step.do === 'add' })
  }
  return computers.filter(({ id }) => voters.some(({ hostId }) => hostId === id))
}

/** Hosts with high availability and a protected VM each, and the faults that can happen to them. */
export function createCluster(options: ClusterOptions) {
  const { seed, hosts, isMixed, hasBmcs, hasZones, hasTwoPools, lostStorage, fence, trace } = options
  // The programs of the previous run would keep waking up.
  for (const each of world.machines) if (each instanceof Computer) each.powerOff()
  forgetTimers()
  world.random = randomFrom(seed)
  const say = (text: string) => trace(`${(elapsed() / 1000).toFixed(1)} s: ${text}`)
  const problems: string[] = []
  const storage = createStorage(problem => void problems.push(problem))
  const computers = Array.from({ length: hosts }, (_, index) => new Computer(idOf(1, index + 1), index + 1, storage))
  world.machines = computers
  const group = new EtcdGroup('cluster')
  // The times that scenarios expect must not depend on luck.
  group.dropsRequests = false
  for (const [index, each] of hasZones ? computers.entries() : []) {
    if (index === 1) each.isWitness = true
    else each.zone = index < hosts / 2 ? 'north' : 'south'
  }
  const voters = votersOf(computers)
  for (const each of voters) each.etcd = group.addMember(each, each.id, false)
  const owners = computers.slice(isMixed ? 1 : 0).filter(({ isWitness }) => !isWitness)
  const vms = (hasTwoPools ? [OTHER_VMS, 2] : [2]).flatMap(kind =>
    owners.map(({ id: hostId }, index) => ({ id: idOf(kind, index + 1), hostId })),
  )
  const vmIds = vms.map(({ id }) => id)

  const put = (key: string, value: unknown) =>
    group.transact({ success: [{ request_put: { key: toBase64(key), value: toBase64(JSON.stringify(value)) } }] })
  const setEnabled = (enabled: boolean) =>
    void put(`${ALL_RECORDS}settings/high-availability`, { enabled, lostStorage })
  put(ORIGIN, 0)
  setEnabled(true)
  for (const each of computers) {
    const network = { addresses: [each.address], port: 443, ports: CLUSTER_PORTS }
    const member = { name: each.name, state: 'active', voter: voters.includes(each), joinedAt: '2026-01-01T00:00:00Z' }
    put(memberKey(each.id), { format: 1, version: '1', level: 1, ...network, ...member })
  }
  for (const { id, hostId } of vms) put(keyOf(vmKind, id), { hostId, isArriving: true } satisfies VmRecord)
  for (const each of hasBmcs ? computers : []) put(keyOf(bmcRecord, each.id), storedBmcOf(each))

  const pool: SimulatedPool | undefined = fence && { method: fence, storage, behaviour: 'quick', uncovered: new Set() }
  const setPoolFencing = (enabled: boolean) => {
    const key = keyOf(poolFencingRecord, POOL_ID)
    say(`storage fencing is ${enabled ? 'enabled' : 'disabled'}`)
    if (enabled) put(key, {})
    else group.transact({ success: [{ request_delete_range: { key: toBase64(key) } }] })
  }
  if (pool !== undefined) setPoolFencing(true)

  const bmcs = new Map<string, SimulatedBmc>()
  const copies = new Map(computers.map(each => [each, { entries: new Map(), revision: 1 }]))
  const settingOf = (computer: Computer): Setting => ({
    computer,
    group,
    vmIds,
    bmcs,
    pool,
    witnessId: computers.find(({ isWitness }) => isWitness)?.id,
    copy: copies.get(computer) ?? { entries: new Map(), revision: 1 },
    say: text => say(`${computer.name}: ${text}`),
  })

  const startService = (computer: Computer) => {
    if (!computer.isOn || computer.life !== undefined) return
    const life: Life = { machine: computer, isOver: false }
    computer.life = life
    const run = isMixed && computer === computers[0] ? runEarlierService : runService
    within(life, () => run(settingOf(computer))).catch(error => void problems.push(String(error?.stack ?? error)))
  }
  const powerOn = (computer: Computer) => {
    if (computer.isOn) return
    say(`${computer.name} boots`)
    computer.powerOn()
    startService(computer)
  }
  const runFirmware = (computer: Computer) => {
    computer.hasPower = true
    later(BOOT_MS, () => computer.hasPower && powerOn(computer))
  }
  for (const each of computers) {
    each.onReset = () => {
      say(`${each.name} is reset by its ${each.resets.at(-1)}`)
      runFirmware(each)
    }
    const commands: SimulatedBmc['commands'] = []
    const setPower: SimulatedBmc['setPower'] = power => {
      say(`${each.name} is powered ${power} by its BMC`)
      commands.push(power)
      if (power === 'off') each.powerOff()
      else if (!each.hasPower) runFirmware(each)
    }
    bmcs.set(each.name, { behaviour: 'quick', controls: each, commands, setPower })
  }
  const processesOf = (vmId: string): Qemu[] => computers.flatMap(each => each.processOf(vmId) ?? [])

  /** Lets time pass. Throws when a VM has run twice. */
  const pass = async (ms: number) => {
    await advance(ms)
    if (problems.length > 0) throw new Error(problems[0])
  }
  /** Resolves with the time that it took. */
  const until = async (what: string, isDone: () => boolean, deadlineMs: number) => {
    const from = elapsed()
    while (!isDone()) {
      if (elapsed() - from > deadlineMs) throw new Error(`not within ${deadlineMs / 1000} s: ${what}`)
      await pass(500)
    }
    return elapsed() - from
  }
  const allRun = () =>
    vmIds.every(
      id =>
        processesOf(id)
          .map(({ state }) => state)
          .join() === 'running',
    )

  return {
    computers,
    group,
    vmIds,
    bmcOf: ({ name }: Computer) => bmcs.get(name) ?? assert.fail(`${name} has no BMC`),
    pool,
    setPoolFencing,
    put,
    stored: (key: string): unknown => JSON.parse(group.committed(key) ?? 'null'),
    say,
    pass,
    until,
    allRun,
    /** Whether each VM runs on a host that reaches its pool. A host without quorum may still have a paused process. */
    allWork: () =>
      vmIds.every(id =>
        processesOf(id).some(({ state, computer }) => state === 'running' && !computer.lostPools.has(poolOf(id))),
      ),
    /** The hosts that fail together with this one. */
    zoneOf: (computer: Computer) =>
      computers.filter(each => each === computer || (each.zone && each.zone === computer.zone)),
    /** Cuts the link between the zones, or repairs it. Both still reach the witness. */
    setZonesSplit(isSplit: boolean) {
      for (const each of computers)
        each.cutFrom = computers.filter(({ zone }) => isSplit && zone && each.zone && zone !== each.zone)
      wake()
    },
    /** Does what the leader of etcd does when the member of a voter has not responded to it for a while. */
    markSilent({ id }: { id: string }) {
      put(memberKey(id), { ...JSON.parse(group.committed(memberKey(id)) ?? 'null'), isSilent: true })
    },
    processesOf,
    setEnabled,
    powerOn,
    startService,
    async start() {
      beat()
      computers.forEach(powerOn)
      await until('all VMs run', allRun, 90_000)
      await pass(10_000)
    },
    killService(computer: Computer) {
      if (computer.life !== undefined) computer.life.isOver = true
      computer.life = undefined
      computer.service = undefined
    },
    killGuard(computer: Computer, restartMs: number) {
      const { guard } = computer
      if (guard === undefined) return
      guard.isOver = true
      computer.after(restartMs, () => {
        if (computer.guard !== guard) return
        computer.guard = undefined
        startGuard(settingOf(computer))
      })
    },
    hang(life: Life | undefined, ms: number) {
      if (life !== undefined) life.hangsUntil = Math.max(life.hangsUntil ?? 0, elapsed() + ms)
    },
    /** Hosts on the same side are connected. */
    connect(sideOf: (computer: Computer) => number) {
      for (const each of computers) each.side = sideOf(each)
      say(`the network has these sides: ${computers.map(({ side }) => side).join(' ')}`)
      wake()
    },
    setDiskFull(computer: Computer, isFull: boolean) {
      computer.isDiskFull = isFull
      computer.runsEtcd = !isFull
      wake()
    },
  }
}
export type Cluster = ReturnType<typeof createCluster>
