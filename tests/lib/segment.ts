import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

/** Addresses for documentation (RFC 5737), which no real host has. */
const NETWORK = '203.0.113'
const FIRST = 11
const LAB_NETWORK = '10.0.2.0/24'

const ip = (...args: string[]) => execFileSync('ip', args, { stdio: ['ignore', 'ignore', 'pipe'] })

/** The segment of a test that was interrupted stays, and its route would hide a new one with the same addresses. */
function removeAbandoned(): void {
  const namespaces = execFileSync('ip', ['netns', 'list'], { encoding: 'utf8' })
  for (const [namespace, pid] of namespaces.matchAll(/^lqx(\d+)-\S+/gm)) {
    if (existsSync(`/proc/${pid}`)) continue
    spawnSync('ip', ['link', 'delete', `lqx${pid}`])
    spawnSync('ip', ['netns', 'delete', namespace])
  }
}

/**
 * A network segment with a namespace for each host, so that each has an address and a cable of its own. This computer
 * is connected too, and reaches every host, also when they do not reach each other. Needs root.
 */
export class Segment {
  private readonly tag = `lqx${process.pid}`
  private readonly hub = `${this.tag}-hub`
  private readonly names: readonly string[]
  private readonly network: string

  /** Two at a time need different networks. */
  constructor(names: readonly string[], network = NETWORK) {
    this.names = names
    this.network = network
    removeAbandoned()
    ip('netns', 'add', this.hub)
    ip('-n', this.hub, 'link', 'add', 'switch', 'type', 'bridge')
    ip('-n', this.hub, 'link', 'set', 'switch', 'up')
    ip('link', 'add', this.tag, 'type', 'veth', 'peer', 'name', 'outside', 'netns', this.hub)
    ip('address', 'add', `${this.outside}/24`, 'dev', this.tag)
    ip('link', 'set', this.tag, 'up')
    this.plug('outside')
    for (const name of names) {
      const namespace = this.namespaceOf(name)
      ip('netns', 'add', namespace)
      ip('-n', namespace, 'link', 'set', 'lo', 'up')
      ip('-n', namespace, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', name, 'netns', this.hub)
      ip('-n', namespace, 'address', 'add', `${this.addressOf(name)}/24`, 'dev', 'eth0')
      ip('-n', namespace, 'link', 'set', 'eth0', 'up')
      ip('-n', namespace, 'route', 'add', LAB_NETWORK, 'via', this.outside)
      this.plug(name)
    }
  }

  /** Whether this computer permits creating one. */
  static isPossible(): boolean {
    const name = `lqx${process.pid}-try`
    const args = ['netns', 'exec', name, 'nft', 'add', 'table', 'bridge', 'try']
    const works = [['netns', 'add', name], args].every(each => spawnSync('ip', each).status === 0)
    spawnSync('ip', ['netns', 'delete', name])
    return works
  }

  private plug(port: string): void {
    ip('-n', this.hub, 'link', 'set', port, 'master', 'switch')
    ip('-n', this.hub, 'link', 'set', port, 'up')
  }

  private get outside(): string {
    return `${this.network}.1`
  }

  namespaceOf(name: string): string {
    return `${this.tag}-${name}`
  }

  addressOf(name: string): string {
    return `${this.network}.${FIRST + this.names.indexOf(name)}`
  }

  /** Drops all packets between this host and the others, also of open connections. */
  cutOff(name: string): void {
    const host = this.addressOf(name)
    const lines = [
      'table bridge cut {',
      '  chain forward {',
      '    type filter hook forward priority 0; policy accept;',
      `    ip saddr ${host} ip daddr != ${this.outside} drop`,
      `    ip daddr ${host} ip saddr != ${this.outside} drop`,
      '  }',
      '}',
    ]
    execFileSync('ip', ['netns', 'exec', this.hub, 'nft', '-f', '-'], { input: lines.join('\n') })
  }

  heal(): void {
    ip('netns', 'exec', this.hub, 'nft', 'delete', 'table', 'bridge', 'cut')
  }

  remove(): void {
    for (const name of [this.hub, ...this.names.map(each => this.namespaceOf(each))])
      spawnSync('ip', ['netns', 'delete', name])
  }
}
