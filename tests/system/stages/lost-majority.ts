import { until } from '../../lib/wait.ts'
import { type Terminal, talk } from '../terminal.ts'

/** Ends what hangs: a busy emulated host takes a minute for each answer. */
const DEADLINE_MS = 600_000
const soon = { deadlineMs: DEADLINE_MS, everyMs: 1_000 }

/** Continues a cluster that has lost its majority, in the menu of a host's console. */
export async function continueAtConsole(terminal: Terminal, clusterName: string): Promise<void> {
  await terminal.type('\r')
  const offer = /(\d+)\) Force quorum without the other hosts\nNumber: $/
  const number = await until('the menu offers it', async () => offer.exec(await terminal.shown())?.[1], soon)
  await talk(
    terminal,
    [
      [offer, number],
      [/Type the name of the cluster, .*, to continue: $/, clusterName],
    ],
    DEADLINE_MS,
  )
  const isDone = async () => (await terminal.shown()).includes('The cluster accepts changes again.')
  await until('the cluster accepts changes again', isDone, soon)
}
