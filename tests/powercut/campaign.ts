import { chosenAccelerator, RUNS_BESIDE_ANOTHER } from '../system/emulated-machine.ts'
import { AtOnce } from './at-once.ts'
import { type Booted, copyForStart, startCut } from './boot.ts'
import { judge, type Verdict } from './judge.rules.ts'
import type { LogEntry } from './log.ts'
import { observe } from './observe.ts'
import type { RecordingFacts } from './paths.ts'
import { type Cut, chooseCuts, durableBefore, random, survivors } from './prefixes.ts'
import type { Results } from './results.ts'
import { openScene } from './scene.ts'

/** The part of the update during which the power failed. */
export type Phase = 'upload' | 'install' | 'start'

export interface Judged extends Verdict {
  cut: Cut
  phase: Phase
  /** The result of the real boot; not all are booted. */
  booted: Booted | undefined
}

export interface CampaignOptions {
  count: number
  seed: number
  /** The number of them that are also booted; every second of these has another power failure during the boot. */
  boots: number
}

/** Longest time until the second power failure: about the duration of a boot under emulation, on one processor. */
const KILL_WITHIN_MS = 110_000

/** Longer writes to the boot partition are content of files, which have no name yet. */
const MAX_TABLE_BYTES = 16 * 1024

/** Simultaneous boots, beside the checks: each has one processor, and emulation takes a core for it. */
const STARTS_AT_ONCE = { kvm: 4, tcg: RUNS_BESIDE_ANOTHER ? 1 : 2 } as const

/**
 * Checks `count` power failures of the recording, in order of time, except for those that are booted: these are
 * returned when they end. Results of an earlier run are returned again.
 */
export async function* campaign(
  facts: RecordingFacts,
  options: CampaignOptions,
  earlier?: Results,
): AsyncGenerator<Judged> {
  using scene = await openScene(facts)
  const { replay, entries, from, files, known } = scene
  const { esp } = files
  const matters = ({ offset, bytes }: LogEntry) =>
    bytes > 0 &&
    bytes <= MAX_TABLE_BYTES &&
    (offset < esp.start + esp.bytes || offset + bytes > files.diskBytes - 34 * 512)
  const phaseOf = (cut: Cut): Phase => {
    const at = entries[cut.end - 1]?.dataAt ?? 0
    if (at >= facts.marks.reboot) return 'start'
    return at >= facts.marks.install ? 'install' : 'upload'
  }
  const kills = random(options.seed)
  await using starts = new AtOnce<Judged>(STARTS_AT_ONCE[await chosenAccelerator()])
  let [index, boots] = [0, 0]
  for (const cut of chooseCuts(entries, { from, to: entries.length }, matters, options)) {
    // Evenly distributed, without the first and the last.
    const isBooted = ++index > ((boots + 0.5) * options.count) / options.boots
    const number = isBooted ? ++boots : 0
    const killAt = isBooted && number % 2 === 0 ? Math.round(kills() * KILL_WITHIN_MS) : undefined
    const found = earlier?.get(cut)
    if (found !== undefined) {
      yield found
      continue
    }
    const durable = durableBefore(entries, cut.end)
    replay.forward(durable)
    const { judged, disk } = await replay.with(survivors(entries, durable, cut), async () => ({
      judged: { cut, phase: phaseOf(cut), ...judge(await observe(files, known), [facts.from, facts.to]) },
      disk: isBooted ? await copyForStart(files.disk, number) : undefined,
    }))
    if (disk === undefined) {
      yield { ...judged, booted: undefined }
      continue
    }
    if (starts.isFull) yield await starts.next()
    starts.add(async () => ({ ...judged, booted: await startCut(disk, facts, killAt) }))
  }
  while (!starts.isEmpty) yield await starts.next()
}
