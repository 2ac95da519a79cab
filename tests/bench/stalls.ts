import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { inRepo } from '../lib/paths.ts'

/** The `preload` of a service that `costOf` measures. */
export const WATCHES_STALLS = inRepo('tests/bench/stalls.child.ts')

/** CPU time of the service's main thread, which other work on the computer hardly changes. */
export interface Cost {
  /** Of the longest turn of its event loop, during which no other request is served. */
  stallMs: number
  cpuMs: number
}

/** What the service spends until `work` has ended, including its background work. */
export async function costOf({ stateDir }: { stateDir: string }, work: () => Promise<unknown>): Promise<Cost> {
  const socket = connect(join(stateDir, 'stalls.sock'))
  await once(socket, 'readable')
  await work().finally(() => socket.end())
  return (await json(socket)) as Cost
}
