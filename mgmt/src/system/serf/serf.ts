import { createHmac } from 'node:crypto'
import { isIPv6 } from 'node:net'
import { z } from 'zod'
import { exec, start } from '../exec.ts'

/** serf(1): the hosts of a cluster announce their presence and their addresses to each other. */

/** The announcement of a host. */
export interface AgentSettings {
  hostId: string
  /** 32 bytes in Base64, the same on all hosts of the cluster. */
  key: string
  /** Other agents use the first one. */
  addresses: readonly [string, ...string[]]
  ports: { gossip: number; api: number; store: number }
  version: string
  generation: number
}

/** The addresses of an agent. */
export interface AgentPlace {
  /** Address that it listens on, with the port of the settings. */
  listen: string
  /** Where it accepts commands, on the loopback interface. */
  control: string
  /** Whether it announces its departure when it is stopped, which takes a second. */
  leaves: boolean
}

/** An agent on this host. */
export interface AgentRunner {
  /** Starts it with these settings; does nothing when it is already running with them. */
  start(settings: AgentSettings): Promise<void>
  /** Stops it, also one that an earlier process of this service has started. */
  stop(): Promise<void>
  /** Stops it with this service, unless it is a unit of its own. */
  end(): Promise<void>
  commands(settings: AgentSettings): AgentCommands
}

/** A host that the agent knows. One that has changed its address is listed twice for a while. */
export interface GossipNode {
  hostId: string
  isAlive: boolean
  addresses: string[]
  /** Port of etcd there. */
  storePort?: number | undefined
}

export interface AgentCommands {
  list(signal: AbortSignal): Promise<GossipNode[]>
  /** Connects to other hosts. Rejects when none of them responds. */
  join(endpoints: readonly string[], signal: AbortSignal): Promise<void>
  /** Calls `onChange` when something may have changed, until the agent ends. */
  follow(onChange: () => void, signal: AbortSignal): Promise<void>
}

/** serf refuses tags that take more than 512 bytes together. */
const MAX_ADDRESS_BYTES = 300
const MAX_VERSION_BYTES = 48

export const endpointOf = (address: string, port: number): string =>
  `${isIPv6(address) ? `[${address}]` : address}:${port}`

/**
 * Prevents other processes of this host from sending commands. It is derived from the key, so that it stays the same.
 */
const passwordFor = (key: string): string => createHmac('sha256', key).update('commands').digest('base64url')

/** As many as fit, in their order. */
function addressTag(addresses: readonly string[]): string {
  let text = ''
  for (const address of addresses) {
    const longer = text === '' ? address : `${text},${address}`
    if (longer.length > MAX_ADDRESS_BYTES) break
    text = longer
  }
  return text
}

/** The agent's configuration file. It contains the key, so only its user may read it. */
export function agentConfig(settings: AgentSettings, { listen, control, leaves }: AgentPlace): string {
  const { hostId, key, addresses, ports, version, generation } = settings
  const [address] = addresses
  return `${JSON.stringify(
    {
      // serf keeps the address of a name, also when the host has another one.
      node_name: `${hostId}.${address.replaceAll(':', '-')}`,
      bind: endpointOf(listen, ports.gossip),
      advertise: endpointOf(address, ports.gossip),
      encrypt_key: key,
      rpc_addr: control,
      rpc_auth: passwordFor(key),
      tags: {
        id: hostId,
        addresses: addressTag(addresses),
        port: `${ports.api}`,
        store: `${ports.store}`,
        version: version.slice(0, MAX_VERSION_BYTES),
        generation: `${generation}`,
      },
      leave_on_terminate: leaves,
      // Hosts that were removed are forgotten after this time.
      reconnect_timeout: '1h',
      tombstone_timeout: '1h',
      disable_coordinates: true,
      log_level: 'err',
    },
    undefined,
    2,
  )}\n`
}

const Listed = z.object({
  members: z.array(
    z
      .object({ status: z.string(), tags: z.record(z.string(), z.string()).nullish() })
      .transform(({ status, tags }) => ({
        hostId: tags?.id ?? '',
        isAlive: status === 'alive',
        addresses: tags?.addresses?.split(',').filter(Boolean) ?? [],
        storePort: Number(tags?.store) || undefined,
      })),
  ),
})

/** What `serf members` prints. */
export const parseNodes = (text: string): GossipNode[] => Listed.parse(JSON.parse(text)).members

export function agentCommands(program: string, control: string, key: string): AgentCommands {
  // Not as arguments, which every process can read.
  const env = { SERF_RPC_ADDR: control, SERF_RPC_AUTH: passwordFor(key) }
  return {
    list: async signal => parseNodes((await exec(program, ['members', '-format=json'], { env, signal })).stdout),
    async join(endpoints, signal) {
      await exec(program, ['join', ...endpoints], { env, signal, timeoutMs: 60_000 })
    },
    follow: (onChange, signal) =>
      new Promise((resolve, reject) => {
        const child = start(program, ['monitor', '-log-level=err'], { env, signal })
        child.stdout.on('data', onChange)
        child.stderr.resume()
        child.on('error', reject)
        child.on('close', () => resolve())
      }),
  }
}
