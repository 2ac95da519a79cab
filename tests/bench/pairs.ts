import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { unpackImage } from '../../image/unpack.ts'
import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { quantile } from './load.ts'
import { sized } from './scale.ts'

const PAIRS = sized(40, 1)
const DEADLINE_MS = 1_800_000

/** Milliseconds for the same VM, created and started by the service and by virsh. */
export interface Pair {
  ours: number
  bare: number
}

/**
 * Our overhead over bare virsh. Measured on this computer with the libvirt and QEMU of the image: in an emulated
 * appliance, other load changes a start by seconds. Needs root.
 */
export async function benchPairs(): Promise<Figure[]> {
  const root = mkdtempSync(inRepo('build/libvirt-'))
  try {
    unpackImage(root)
    const namespaces = ['--mount', '--pid', '--net', '--fork', '--kill-child']
    const program = [process.execPath, 'tests/bench/pairs.child.ts', String(PAIRS)]
    const command = [...namespaces, inRepo('scripts/with-libvirt.sh'), root, ...program]
    const stdio = ['ignore', 'pipe', 'inherit'] as const
    const printed = execFileSync('unshare', command, { cwd: inRepo('.'), stdio: [...stdio], timeout: DEADLINE_MS })
    const { plain, withDisk }: Record<'plain' | 'withDisk', Pair[]> = JSON.parse(printed.toString())
    return [
      ...figuresOf(plain, { key: 'createStart', what: 'create + start over bare virsh', isGoal: true }),
      ...figuresOf(withDisk, { key: 'createStartDisk', what: 'the same with a disk, over qemu-img and virsh' }),
    ]
  } finally {
    rmSync(root, { recursive: true, force: true })
  }
}

function figuresOf(
  pairs: readonly Pair[],
  { key, what, isGoal = false }: { key: string; what: string; isGoal?: boolean },
): Figure[] {
  const sorted = (of: (pair: Pair) => number) => pairs.map(of).toSorted((a, b) => a - b)
  const median = (of: (pair: Pair) => number) => Math.round(quantile(sorted(of), 0.5))
  const note = `${pairs.length} pairs, median ${median(pair => pair.ours)} ms against ${median(pair => pair.bare)} ms`
  const overhead = sorted(({ ours, bare }) => ours - bare)
  const row = (share: number, atMost: number) =>
    figure(
      {
        key: `${key}P${share * 100}Ms`,
        what: `${what}, p${share * 100}`,
        goal: isGoal ? `≤ ${atMost} ms` : 'none stated',
        unit: 'ms',
        note,
      },
      quantile(overhead, share),
      isGoal ? { atMost } : null,
    )
  return [row(0.5, 15), row(0.95, 40)]
}
