import { FenceMethod } from '../../../storage/fencing/fence.schema.ts'
import { jumpDate } from '../clock.ts'
import { world } from '../machines.ts'
import { LATE_MS } from './bmcs.ts'
import { createCluster } from './cluster.ts'
import type { Computer } from './computer.ts'
import { POOL_ID, POOL_IDS } from './pools.ts'

const STEPS = 10
/** After the last fault, every VM has to run again within this time. */
const RECOVERY_MS = 300_000
const DAY_MS = 86_400_000

type Faults = Record<string, (computer: Computer) => void>

/**
 * Hosts with protected VMs, whose zones, network, storage, disks, clocks, services, guards, BMCs and storage fences
 * fail. Everything follows from the seed.
 * Rejects when a VM runs twice, resumes after it has run elsewhere, or is still off when all faults are gone.
 */
export async function randomRun(seed: number, trace: (text: string) => void): Promise<void> {
  const hasZones = seed % 13 < 6
  const hosts = (hasZones ? [3, 3, 3, 5, 5] : [2, 3, 3, 3, 4])[seed % 5] ?? 3
  const isMixed = !hasZones && hosts > 2 && seed % 4 === 0
  // BMCs require a feature level that earlier versions do not have.
  const hasBmcs = !isMixed && seed % 7 < 4
  const fence = isMixed ? undefined : FenceMethod.options[Math.floor((seed % 11) / 3)]
  const hasTwoPools = seed % 17 < 6
  const lostStorage = seed % 17 < 3 && !isMixed ? 'aggressive' : undefined
  const cluster = createCluster({ seed, hosts, isMixed, hasBmcs, hasZones, hasTwoPools, lostStorage, fence, trace })
  const { computers, pool, say } = cluster
  const { random } = world
  cluster.group.dropsRequests = true
  for (const each of computers) {
    each.rate = 0.98 + random.below(41) / 1000
    each.hasSlowStarts = true
    each.hasImpatientUser = seed % 3 === 0
    if (random.oneIn(5)) each.watchdogMs = 30_000
  }
  const someTime = () => random.below(random.oneIn(3) ? 60_000 : 9_000)
  const reconnect = () => {
    cluster.connect(() => 0)
    cluster.setZonesSplit(false)
    for (const each of computers) each.setStorageCut(false)
  }

  const losePool = (losers: readonly Computer[]) => {
    const poolId = (hasTwoPools && random.pick(POOL_IDS)) || POOL_ID
    const fault = random.oneIn(2) ? 'blocks' : 'fails'
    for (const each of losers) each.setPoolFault(poolId, fault)
  }
  const poolFaults: Faults = {
    'loses a pool': computer => losePool([computer]),
    'loses a pool, with the link between the zones'(computer) {
      cluster.setZonesSplit(true)
      losePool(cluster.zoneOf(computer))
    },
  }
  const zoneFaults: Faults = {
    'loses its power, with its zone'(computer) {
      for (const each of cluster.zoneOf(computer)) each.powerOff()
    },
    'is cut off, with its zone': computer =>
      cluster.connect(each => (cluster.zoneOf(computer).includes(each) ? 4 : each.side)),
  }
  const faults: Faults = {
    ...poolFaults,
    ...(hasZones && zoneFaults),
    'loses a pool, as all hosts do': () => losePool(computers),
    'regains its pools': computer => computer.setStorageCut(false),
    'is cut off': computer => cluster.connect(each => (each === computer ? 1 + random.below(2) : each.side)),
    'is cut off, also from its storage'(computer) {
      cluster.connect(each => (each === computer ? 3 : each.side))
      computer.setStorageCut(true)
    },
    'is one part of a split network': () => cluster.connect(() => random.below(3)),
    'loses its power': computer => computer.powerOff(),
    'loses its service'(computer) {
      cluster.killService(computer)
      if (!random.oneIn(4)) computer.after(2_000 + someTime(), () => cluster.startService(computer))
    },
    'has a hung service': computer => cluster.hang(computer.life, 2 * someTime()),
    'loses its guard': computer => cluster.killGuard(computer, 500 + random.below(random.oneIn(3) ? 15_000 : 1_000)),
    'has a hung guard': computer => cluster.hang(computer.guard, someTime()),
    'has a full disk': computer => cluster.setDiskFull(computer, true),
    'has a full /run': computer => Object.assign(computer, { isRunFull: true }),
    'sees the date jump': () => jumpDate(random.below(2 * DAY_MS) - DAY_MS),
  }
  const upsetBmc = (computer: Computer) => {
    const bmc = cluster.bmcOf(computer)
    bmc.behaviour = random.pick(['quick', 'quick', 'slow', 'late', 'deaf', 'silent'] as const) ?? 'quick'
    bmc.controls = (random.oneIn(5) && random.pick(computers)) || computer
    say(`the BMC of ${computer.name} is ${bmc.behaviour}, and controls ${bmc.controls.name}`)
  }
  const upsetPool = () => {
    if (pool === undefined) return
    pool.behaviour = random.pick(['quick', 'quick', 'quick', 'slow', 'failing'] as const) ?? 'quick'
    say(`the storage is ${pool.behaviour}`)
    if (random.oneIn(4)) cluster.setPoolFencing(random.oneIn(2))
  }
  const repair = (computer: Computer) => {
    computer.isRunFull = false
    cluster.setDiskFull(computer, false)
    cluster.powerOn(computer)
    cluster.startService(computer)
  }

  await cluster.start()
  // Faults that meet on one host are the dangerous ones.
  let computer = random.pick(computers)
  if (!isMixed && computer !== undefined && !computer.isWitness && random.oneIn(2)) {
    // The next faults meet a host that is giving up its VMs.
    random.pick(Object.values(poolFaults))?.(computer)
    await cluster.pass(20_000 + random.below(10_000))
    if (random.oneIn(3)) computer.setStorageCut(false)
  } else if ((hasBmcs || pool !== undefined) && computer !== undefined) {
    // Only a host in an otherwise healthy cluster is fenced early, so the next faults would rarely meet a fencing.
    if (hasBmcs) upsetBmc(computer)
    faults[pool !== undefined && random.oneIn(2) ? 'is cut off, also from its storage' : 'is cut off']?.(computer)
    await cluster.pass(5_000 + random.below(12_000))
  }
  for (let step = 0; step < STEPS; step++) {
    if (random.oneIn(3)) computer = random.pick(computers)
    const [name, cause] = random.pick(Object.entries(faults)) ?? []
    if (hasBmcs && computer !== undefined && random.oneIn(2)) upsetBmc(computer)
    upsetPool()
    if (random.oneIn(5)) reconnect()
    else if (random.oneIn(6)) computers.forEach(repair)
    else if (computer?.isOn) {
      say(`${computer.name} ${name}`)
      cause?.(computer)
    }
    // An earlier version takes over only after a long time.
    await cluster.pass(random.oneIn(isMixed ? 3 : 16) ? 150_000 : random.below(random.oneIn(2) ? 40_000 : 8_000))
  }
  reconnect()
  computers.forEach(repair)
  if (pool !== undefined) pool.behaviour = 'quick'
  if (hasBmcs) {
    for (const each of computers) Object.assign(cluster.bmcOf(each), { behaviour: 'quick', controls: each })
    // A host stays off if its BMC fails to power it on for minutes, and late commands are still under way.
    await cluster.pass(LATE_MS)
    computers.forEach(repair)
  }
  await cluster.until('every VM runs', cluster.allRun, RECOVERY_MS)
}
