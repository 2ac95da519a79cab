import { connect } from 'node:net'
import { z } from 'zod'
import { readText } from '../files/files.ts'
import { firstObject } from './ovsdb.ts'

/** The control socket of ovs-vswitchd. Its client, ovs-appctl(8), would write below /run. */

const RUN = '/run/openvswitch'
const TIMEOUT_MS = 5_000
/** The switch responds late while it reconfigures its bridges. */
const FLOWS_MS = 20_000
const Response = z.looseObject({ result: z.string().nullish(), error: z.unknown() })

export async function control(method: string, params: readonly string[], timeoutMs = TIMEOUT_MS): Promise<string> {
  const pid = await readText(`${RUN}/ovs-vswitchd.pid`)
  if (pid === undefined) throw new Error('ovs-vswitchd is not running')
  const socket = connect(`${RUN}/ovs-vswitchd.${Number(pid)}.ctl`).setEncoding('utf8')
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error('ovs-vswitchd does not respond')))
  socket.write(JSON.stringify({ id: 0, method, params }))
  const { result, error } = Response.parse(await firstObject(socket).finally(() => socket.destroy()))
  if (typeof result !== 'string') throw new Error(`${method}: ${JSON.stringify(error)}`)
  return result
}

/** The OpenFlow rules of a bridge, sorted and without counters. Rejects unless ovs-vswitchd runs that bridge. */
export async function flowsOf(bridge: string): Promise<string[]> {
  const dump = await control('bridge/dump-flows', [bridge], FLOWS_MS)
  return dump
    .replace(/\b(duration|n_packets|n_bytes)=\S+ /g, '')
    .split('\n')
    .sort()
}
