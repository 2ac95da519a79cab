import type { Answers } from './answers.schema.ts'
import type { Disk } from './disks.ts'
import { FIRST_SLOT, type Installation, type Slot, slotFor } from './existing-installation.ts'
import type { ImageFacts } from './facts.ts'
import { ARRAY, type PartitionLabel, SIZE, uuidsOf } from './layout.ts'
import type { PartitionDefinition, PartitionRef, Seed, Step, StepOf } from './plan.steps.ts'

/**
 * The steps of a plan without refusals. Pure. The order makes interruptions harmless: the boot loader comes last, so an
 * incomplete disk does not boot, and the firmware tries the medium next.
 */

type Key = StepOf<'partition'>['key']

interface InstallInput {
  image: ImageFacts
  answers: Answers
  system: Disk
  mirror: Disk | null
}

const ref = (disk: string, label: PartitionLabel): PartitionRef => ({ disk, label })

/** A new installation, on one disk or on two. */
export function installSteps({ image, answers, system, mirror }: InstallInput): Step[] {
  const key = keyOf(answers)
  const disks = mirror === null ? [system] : [system, mirror]
  const base = mirror === null ? system.path : ARRAY.path
  const volumes = [ref(base, 'state'), ref(base, 'local')]
  return [
    ...releaseSteps(disks),
    ...(mirror === null ? [partitionStep(base, [espDefinition, ...systemDefinitions(image, key)], key)] : []),
    ...(mirror === null ? [] : mirrorSteps(disks, systemDefinitions(image, key), key)),
    ...copySteps(image, base, FIRST_SLOT),
    // While the throwaway key still unlocks the volumes.
    { kind: 'seed', volume: ref(base, 'state'), encrypted: key !== 'none', seed: seedOf(answers) },
    ...encryptionSteps(answers, volumes),
    { kind: 'finish', volumes },
    ...disks.flatMap(disk => bootSteps(image, disk)),
    ...entrySteps(disks),
  ]
}

/** Rewrites the system of an existing installation; with `seed`, also applies the answer file. */
export function renewSteps(input: {
  image: ImageFacts
  answers: Answers
  system: Disk
  /** The other member of a mirror gets the new boot files too. */
  partner: Disk | null
  earlier: Installation
  seed: boolean
}): Step[] {
  const { image, answers, system, partner, earlier } = input
  const disks = partner === null ? [system] : [system, partner]
  const base = earlier.mirrored ? ARRAY.path : system.path
  const uuids = uuidsOf(image.rootHash)
  const slot = slotFor(system.array ?? system, image.rootHash)
  const { encryption } = answers
  const volume = ref(base, 'state')
  const opened: Step[] =
    earlier.encrypted && encryption.mode !== 'none' ? [{ kind: 'unlock', volume, with: encryption }] : []
  const seed: Step = { kind: 'seed', volume, encrypted: earlier.encrypted, seed: seedOf(answers) }
  return [
    // First the steps that fail with a wrong passphrase, while nothing has been written.
    ...(input.seed ? opened : []),
    ...copySteps(image, base, slot),
    { kind: 'setPartitionUuid', partition: ref(base, slot.root), uuid: uuids.root },
    { kind: 'setPartitionUuid', partition: ref(base, slot.verity), uuid: uuids.verity },
    ...(input.seed ? [seed] : []),
    // Created again: a host may need the repair because this file system is damaged, and it contains no user data.
    ...disks.flatMap((disk): Step[] => [
      { kind: 'formatEsp', partition: ref(disk.path, 'esp') },
      ...bootSteps(image, disk),
    ]),
    ...entrySteps(disks),
  ]
}

/** An array over both disks is stopped once. */
function releaseSteps(disks: readonly Disk[]): Step[] {
  const holders = new Map(disks.flatMap(disk => disk.holders).map(({ path, type }) => [path, type]))
  return [...holders].map(([device, holder]) => ({ kind: 'release', device, holder }))
}

function keyOf({ encryption }: Answers): Key {
  if (encryption.mode === 'none') return 'none'
  return encryption.mode === 'passphrase' ? 'passphrase' : 'throwaway'
}

/** A partition of a fixed or open size; without contents unless specified. */
const definition = (
  label: PartitionLabel,
  type: PartitionDefinition['type'],
  [minBytes, maxBytes]: readonly [number, number | null],
  more: Partial<PartitionDefinition> = {},
): PartitionDefinition => ({
  label,
  type,
  uuid: null,
  minBytes,
  maxBytes,
  format: null,
  encrypt: false,
  ...more,
})

const espDefinition = definition('esp', 'esp', [SIZE.esp, SIZE.esp], { format: 'vfat' })

/** Everything but the ESP: on the disk after it, or in the array. */
function systemDefinitions(image: ImageFacts, key: Key): PartitionDefinition[] {
  const uuids = uuidsOf(image.rootHash)
  const encrypt = key !== 'none'
  return [
    definition('root-A', 'root', [SIZE.root, SIZE.root], { uuid: uuids.root }),
    definition('verity-A', 'root-verity', [SIZE.verity, SIZE.verity], { uuid: uuids.verity }),
    definition('root-B', 'root', [SIZE.root, SIZE.root]),
    definition('verity-B', 'root-verity', [SIZE.verity, SIZE.verity]),
    definition('state', 'linux-generic', [SIZE.state, SIZE.state], { format: 'ext4', encrypt }),
    definition('local', 'linux-generic', [SIZE.local, null], { format: 'xfs', encrypt }),
  ]
}

const partitionStep = (disk: string, definitions: PartitionDefinition[], key: Key): Step => ({
  kind: 'partition',
  disk,
  definitions,
  key,
})

/**
 * Both disks are identical, each with an ESP of its own: firmware reads it without supporting arrays, and the boot
 * loader writes to it. The data in the array is on both disks from the first byte on.
 */
function mirrorSteps(disks: readonly Disk[], definitions: PartitionDefinition[], key: Key): Step[] {
  const size = SIZE.root * 2 + SIZE.verity * 2 + SIZE.state + SIZE.local + SIZE.array
  const half = [espDefinition, definition('mirror', 'raid', [size, null])]
  return [
    ...disks.map(({ path }) => partitionStep(path, half, 'none')),
    { kind: 'createArray', members: disks.map(({ path }) => ref(path, 'mirror')) },
    partitionStep(ARRAY.path, definitions, key),
  ]
}

function copySteps(image: ImageFacts, disk: string, slot: Slot): Step[] {
  const [root, verity] = [ref(disk, slot.root), ref(disk, slot.verity)]
  return [
    { kind: 'copyBlocks', source: 'root', to: root, bytes: image.rootBytes },
    { kind: 'copyBlocks', source: 'verity', to: verity, bytes: image.verityBytes },
    { kind: 'verify', root, verity, rootHash: image.rootHash, bytes: image.rootBytes },
  ]
}

function encryptionSteps({ encryption }: Answers, volumes: PartitionRef[]): Step[] {
  if (encryption.mode === 'none') return []
  const recovery: Step = { kind: 'enrolRecoveryKey', volumes }
  if (encryption.mode === 'passphrase') return [recovery]
  return [{ kind: 'enrolTpm', volumes }, recovery, { kind: 'dropThrowawayKey', volumes }]
}

function seedOf(answers: Answers): Seed {
  const { hostName = null, keyboard = null, timeZone, ntp, network, administrator } = answers
  return {
    hostName,
    keyboard,
    timeZone,
    ntpServers: ntp?.servers ?? [],
    network,
    administrator: loginOf(administrator),
  }
}

function loginOf(administrator: Answers['administrator']): Seed['administrator'] {
  if (administrator?.password !== undefined) return { password: administrator.password }
  if (administrator?.passwordHash !== undefined) return { passwordHash: administrator.passwordHash }
  return null
}

const bootSteps = (image: ImageFacts, disk: Disk): Step[] => [
  { kind: 'copyEsp', to: ref(disk.path, 'esp'), bytes: image.espBytes },
  { kind: 'installBootLoader', disk: disk.path },
]

/** Firmware tries the entry that was registered last first. */
const entrySteps = (disks: readonly Disk[]): Step[] =>
  disks
    .map(({ path }, index): Step => {
      const title = index === 0 ? 'LimiQuantix' : 'LimiQuantix (mirror)'
      return { kind: 'registerBootEntry', disk: path, title }
    })
    .toReversed()
