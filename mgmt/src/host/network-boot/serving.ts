import { ApiError } from '../../core/api/errors.ts'
import type { Workers } from '../../core/workers/workers.ts'
import { bootHandlers } from './boot.handlers.ts'
import { listenForBoot } from './boot.server.ts'
import type { MachineList } from './machines.ts'
import type { PxeDriver, Uplink } from './pxe.driver.ts'
import { whyNotServe } from './pxe.rules.ts'
import type { PxeConfig, PxeState } from './pxe.schema.ts'

/** The address may appear late or change, and servers can fail. */
const CHECK_MS = 20_000

export interface ServingOptions {
  workers: Workers
  hostId: string
  config: PxeConfig
  driver: PxeDriver
  machines: MachineList
  onChange(): void
  onError(error: unknown): void
  checkMs?: number
}

const OFF: PxeState = { status: 'off', problem: null, uplink: null, url: null, version: null }
export const notServing = (): PxeState => OFF

/** Serves network boot on one host until it is closed; restarts when the host's address changes. */
export function startServing(options: ServingOptions) {
  const { hostId, config, driver, machines, onChange, onError } = options
  let state: PxeState = { ...OFF, status: 'starting' }
  let server: { port: number; close(): Promise<void> } | undefined
  let current: string | undefined

  const setState = (next: PxeState) => {
    if (JSON.stringify(next) === JSON.stringify(state)) return
    state = next
    onChange()
  }
  const stop = async () => {
    current = undefined
    await server?.close()
    server = undefined
    await driver.stop(hostId)
  }
  const begin = async (uplink: Uplink): Promise<PxeState> => {
    const why = whyNotServe(config, uplink.cidr)
    if (why !== undefined)
      throw new ApiError('illegal_state', `The address range is not valid: ${Object.values(why)[0]}.`)
    const system = await driver.open(hostId)
    const late: { handlers?: ReturnType<typeof bootHandlers> } = {}
    server = await listenForBoot(
      { address: uplink.listen, port: uplink.port },
      {
        get: async (url, caller) => await late.handlers?.get(url, caller),
        post: async (url, body) => (await late.handlers?.post(url, body)) ?? false,
        onError,
      },
    )
    const base = `http://${uplink.listen}:${server.port}`
    late.handlers = bootHandlers({
      base,
      system,
      machines,
      onError,
      unassigned: () => config.unassigned,
      isNeighbour: (address, mac) => driver.isNeighbour(hostId, address, mac),
    })
    await driver.startDhcp(hostId, { cidr: uplink.cidr, base, dhcp: config.dhcp })
    current = uplink.cidr
    return { status: 'running', problem: null, uplink: uplink.cidr, url: `${base}/boot.ipxe`, version: system.version }
  }
  const check = async () => {
    try {
      const uplink = await driver.uplink(hostId)
      if (uplink === undefined) {
        await stop()
        setState({
          ...OFF,
          status: 'failed',
          problem: 'The uplink has no IPv4 address. Network boot starts as soon as it has one.',
        })
        return
      }
      if (current === uplink.cidr && (await driver.isRunning(hostId))) return
      await stop()
      setState(await begin(uplink))
    } catch (error) {
      await stop().catch(onError)
      const problem =
        error instanceof ApiError ? error.message : 'It could not be started; retrying. See the logs of the host.'
      setState({ ...OFF, status: 'failed', problem })
      throw error
    }
  }
  const workers = options.workers.group()
  const everyMs = options.checkMs ?? CHECK_MS
  workers.add('network-boot', { title: 'Serving network boot', everyMs, retryMs: everyMs, atOnce: true, run: check })

  return {
    state: (): PxeState => state,
    async close(): Promise<void> {
      await workers.close()
      await stop()
    },
  }
}

export type Serving = ReturnType<typeof startServing>
