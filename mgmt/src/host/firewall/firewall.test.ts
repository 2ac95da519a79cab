import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createLinuxFirewall } from './firewall.driver.linux.ts'
import { createSimFirewall } from './firewall.driver.sim.ts'
import type { FirewallDriver } from './firewall.driver.ts'
import { renderFirewall } from './firewall.render.ts'
import { firewallTitle, OPEN } from './firewall.rules.ts'
import { FirewallConfig } from './firewall.schema.ts'

const ID = '01900000-0000-7000-8000-000000000001'
const OFFICE: FirewallConfig = { sources: ['192.0.2.0/24', '2001:db8::/32'] }
let dir: string
let scripts: string[]
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'firewall-'))
  scripts = []
})
afterEach(() => rmSync(dir, { recursive: true }))

const linux = () =>
  createLinuxFirewall({
    stateDir: dir,
    ownSubnets: () => ['10.0.2.15/24'],
    filter: async script => void scripts.push(script === renderFirewall(OPEN) ? 'open' : 'closed'),
    safety: {
      start: async seconds => void scripts.push(`safety ${seconds}`),
      stop: async () => void scripts.push('safe'),
    },
  })

describe.each<[string, () => FirewallDriver]>([
  ['simulated', () => createSimFirewall({ directory: dir })],
  ['in the kernel', linux],
])('%s', (_, make) => {
  it('is open by default, applies changes temporarily, and stores them on request', async () => {
    expect(await make().read(ID)).toEqual({ config: OPEN, state: { problem: null } })
    await make().apply(ID, OFFICE, 30)
    expect((await make().read(ID)).config).toEqual(OPEN)
    await make().makePermanent(ID, OFFICE)
    await make().makePermanent(ID, OFFICE)
    expect((await make().read(ID)).config).toEqual(OFFICE)
    await make().revert(ID)
    expect((await make().read(ID)).config).toEqual(OFFICE)
  })
})

it('has the safety timer before anything changes, and restores the stored settings', async () => {
  await linux().apply(ID, OFFICE, 30)
  await linux().revert(ID)
  expect(scripts.splice(0)).toEqual(['safety 50', 'closed', 'open', 'safe'])
  await linux().makePermanent(ID, OFFICE)
  await linux().revert(ID)
  expect(scripts).toEqual(['closed', 'safe', 'closed', 'safe'])
  expect(statSync(join(dir, 'firewall.json')).mode & 0o777).toBe(0o600)
  expect(JSON.parse(readFileSync(join(dir, 'firewall.json'), 'utf8'))).toEqual(OFFICE)
})

it('is as restrictive as before when a newer version wrote additional keys into its file', async () => {
  writeFileSync(join(dir, 'firewall.json'), JSON.stringify({ ...OFFICE, later: true }))
  expect(await linux().read(ID)).toEqual({ config: OFFICE, state: { problem: null } })
})

it.each(['{', '[]', '{"sources":["all"]}'])(
  'admits only its own subnet when its file contains %s, and reports that',
  async text => {
    writeFileSync(join(dir, 'firewall.json'), text)
    const { config, state } = await linux().read(ID)
    expect(config).toEqual({ sources: ['10.0.2.15/24', 'fe80::/10'] })
    expect(state.problem).toContain('cannot be read')
  },
)

it('uses a copy of its settings when their file is damaged or missing, also of those from an earlier version', async () => {
  const file = join(dir, 'firewall.json')
  const fromCopy = { config: OFFICE, state: { problem: expect.stringContaining('copy is in effect') } }
  writeFileSync(file, JSON.stringify(OFFICE))
  await linux().revert(ID)
  writeFileSync(file, '{')
  expect(await linux().read(ID)).toEqual(fromCopy)
  rmSync(file)
  expect(await linux().read(ID)).toEqual(fromCopy)
})

it('allows each configured network, and refuses others on these ports only', () => {
  expect(renderFirewall(OPEN)).not.toContain('chain')
  const lines = renderFirewall(OFFICE)
    .split('\n')
    .map(line => line.trim())
  expect(lines.slice(lines.indexOf('iifname "lo" accept'), -3)).toEqual([
    'iifname "lo" accept',
    'tcp dport != { 80, 443, 5900 } accept',
    'meta l4proto != tcp accept',
    'ip saddr 192.0.2.0/24 accept',
    'ip6 saddr 2001:db8::/32 accept',
    'meta l4proto tcp reject with tcp reset',
  ])
})

it('accepts only networks, and no other syntax of nft', () => {
  for (const source of ['192.0.2.1', 'any', '192.0.2.0/24 accept', '::/0;', '192.0.2.0/33', '']) {
    expect(FirewallConfig.safeParse({ sources: [source] }).success).toBe(false)
  }
  expect(FirewallConfig.safeParse(OFFICE).success).toBe(true)
})

it('is named after the networks that it allows', () => {
  expect(firewallTitle(OPEN, 'alpha')).toBe('Management access to alpha: from all networks')
  expect(firewallTitle(OFFICE, 'alpha')).toBe('Management access to alpha: from 192.0.2.0/24 and 1 more')
})
