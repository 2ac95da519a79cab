import { join } from 'node:path'
import { readText, replaceFile } from '../../system/files/files.ts'
import { run } from '../../system/network/nft.ts'
import { stopUnit } from '../../system/systemd/systemctl.ts'
import { startTimer } from '../../system/systemd/transient-unit.ts'
import type { FirewallDriver } from './firewall.driver.ts'
import { renderFirewall, TABLE } from './firewall.render.ts'
import { firewallFile, OPEN, parseFirewall } from './firewall.rules.ts'
import type { FirewallConfig } from './firewall.schema.ts'

/** Reverts the rules if this service does not run when the time is up. */
const SAFETY_TIMER = 'limiquantix-firewall-revert'
const SAFETY_SECONDS = 20
/** A host without an address has no subnet, and an empty list would allow all networks. */
const LINK_LOCAL = 'fe80::/10'

export interface LinuxFirewallOptions {
  stateDir: string
  /** Of the management network. */
  ownSubnets(): string[]
  /** Runs an nft script; replaced in tests. */
  filter?: (script: string) => Promise<void>
  safety?: { start(seconds: number): Promise<void>; stop(): Promise<void> }
}

/** The packet filter of this machine. The permanent config is a file below `stateDir`. */
export function createLinuxFirewall(options: LinuxFirewallOptions): FirewallDriver {
  const { stateDir, ownSubnets, filter = run } = options
  const file = join(stateDir, 'firewall.json')
  const copy = join(stateDir, 'firewall-copy.json')
  const safety = options.safety ?? {
    start: seconds => startTimer(SAFETY_TIMER, seconds, ['/usr/sbin/nft', 'delete', 'table', 'inet', TABLE]),
    stop: () => stopUnit(`${SAFETY_TIMER}.timer`).catch(() => {}),
  }
  const read: FirewallDriver['read'] = async () => {
    // An unreadable file counts as damaged, not as missing.
    const texts = await Promise.all([file, copy].map(path => readText(path).catch(() => '')))
    if (texts.every(text => text === undefined)) return { config: OPEN, state: { problem: null } }
    const [config, copied] = texts.map(text => parseFirewall(text ?? ''))
    if (config !== undefined) return { config, state: { problem: null } }
    const damaged = 'The firewall settings cannot be read.'
    if (copied !== undefined) return { config: copied, state: { problem: `${damaged} Their copy is in effect.` } }
    const problem = `${damaged} Only the subnets of this host have access.`
    return { config: { sources: [...new Set([...ownSubnets(), LINK_LOCAL])] }, state: { problem } }
  }
  const updateCopy = async (config: FirewallConfig) => {
    const copied = (await readText(copy)) ?? firewallFile(OPEN)
    if (copied !== firewallFile(config)) await replaceFile(copy, firewallFile(config), 0o600)
  }
  return {
    read,
    async apply(_hostId, config, seconds) {
      await safety.start(seconds + SAFETY_SECONDS)
      await filter(renderFirewall(config))
    },
    async makePermanent(_hostId, config) {
      await replaceFile(file, firewallFile(config), 0o600)
      await replaceFile(copy, firewallFile(config), 0o600)
      await filter(renderFirewall(config))
      await safety.stop()
    },
    async revert(hostId) {
      const { config, state } = await read(hostId)
      await filter(renderFirewall(config))
      await safety.stop()
      // For settings that an earlier version has saved. A full disk must not keep the service from starting.
      if (state.problem === null) await updateCopy(config).catch(() => {})
    },
  }
}
