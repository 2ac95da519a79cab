import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { exec } from '../system/exec.ts'
import { renderDnsmasq } from './dnsmasq.render.ts'
import { natSpec } from './network.contract.ts'
import type { NetworkSpec } from './network.driver.ts'
import { renderFilter as render } from './nft.render.ts'

const renderFilter = (specs: readonly NetworkSpec[]) => render(specs, 'br-uplink')

const works = (command: string, args: string[]) =>
  exec(command, args).then(
    () => true,
    () => false,
  )
const hasDnsmasq = await works('dnsmasq', ['--version'])
/** nft in a network namespace of its own: it can be tried without touching this machine. */
const hasNft = await works('unshare', ['-n', 'nft', 'list', 'ruleset'])

const change = (spec: NetworkSpec, fields: Record<string, unknown>): NetworkSpec => ({
  ...spec,
  config: { ...spec.config, ...fields } as NetworkSpec['config'],
})

const OPTIONS = { leaseFile: '/leases', mtu: 1500 }

describe('dnsmasq.conf', () => {
  const spec = natSpec()
  it('assigns the range, with the gateway and DNS', () => {
    const text = renderDnsmasq(spec, OPTIONS) ?? ''
    const lines = text.split('\n')
    expect(lines).toContain(`interface=${spec.bridge}`)
    expect(lines).toContain('dhcp-range=10.201.0.10,10.201.0.99,255.255.255.0,12h')
    expect(lines).toContain('dhcp-option=option:router,10.201.0.1')
    expect(lines).toContain('dhcp-option=option:dns-server,10.201.0.1')
    expect(lines).toContain('dhcp-lease-max=90')
    const range = { rangeStart: '10.0.0.2', rangeEnd: '10.255.255.254' }
    const wide = renderDnsmasq(change(spec, { subnet: '10.0.0.0/8', dhcp: range }), OPTIONS)
    expect(wide).toContain('\ndhcp-lease-max=8192\n')
    expect(lines).toContain('port=53')
  })

  it('resolves the gateway also with other servers, and without DHCP', () => {
    const both = (renderDnsmasq(change(spec, { dnsServers: ['10.201.0.1', '9.9.9.9'] }), OPTIONS) ?? '').split('\n')
    expect(both).toEqual(expect.arrayContaining(['port=53', 'dhcp-option=option:dns-server,10.201.0.1,9.9.9.9']))
    const fixed = renderDnsmasq(change(spec, { dhcp: null }), OPTIONS)
    expect(fixed).toContain('\nport=53\n')
    expect(fixed).not.toContain('dhcp')
  })

  it('announces the MTU of the uplink, if it is smaller than usual', () => {
    expect(renderDnsmasq(spec, { ...OPTIONS, mtu: 1400 })).toContain('\ndhcp-option-force=option:mtu,1400\n')
    for (const mtu of [1500, 9000]) expect(renderDnsmasq(spec, { ...OPTIONS, mtu })).not.toContain('mtu')
  })

  it('serves no DNS when guests use other servers, and then nothing without DHCP', () => {
    const lines = (renderDnsmasq(change(spec, { dnsServers: ['9.9.9.9', '1.1.1.1'] }), OPTIONS) ?? '').split('\n')
    expect(lines).toContain('port=0')
    expect(lines).toContain('dhcp-option=option:dns-server,9.9.9.9,1.1.1.1')
    expect(renderDnsmasq(change(spec, { dhcp: null, dnsServers: ['9.9.9.9'] }), OPTIONS)).toBeUndefined()
    expect(
      renderDnsmasq({ ...spec, config: { type: 'bridged', description: '', vlan: null } }, OPTIONS),
    ).toBeUndefined()
  })

  it('contains no user input', () => {
    const evil = change(spec, { description: 'x\ndhcp-script=/bin/sh' })
    expect(renderDnsmasq(evil, OPTIONS)).toBe(renderDnsmasq(spec, OPTIONS))
  })

  it.runIf(hasDnsmasq)('is accepted by dnsmasq', async () => {
    const dir = await mkdtemp(join(tmpdir(), 'lqx-dnsmasq-'))
    const file = join(dir, 'x.conf')
    await writeFile(file, renderDnsmasq(spec, { leaseFile: join(dir, 'leases'), mtu: 1400 }) ?? '')
    expect((await exec('dnsmasq', ['--test', `--conf-file=${file}`])).stderr).toContain('syntax check OK')
    await rm(dir, { recursive: true })
  })
})

describe('the packet filter', () => {
  const [a, b] = [natSpec(1), natSpec(2)]

  it('isolates networks, protects the host, and translates outgoing packets', () => {
    const text = renderFilter([a, b])
    for (const { bridge } of [a, b]) expect(text).toContain(`iifname "${bridge}" oifname != "br-uplink" drop`)
    expect(text).toContain(`ip saddr 10.201.1.0/24 oifname != "${a.bridge}" masquerade`)
    expect(text).toContain(`iifname "${a.bridge}" ip saddr != 10.201.1.0/24 drop`)
    expect(text.indexOf('dport 53 accept')).toBeLessThan(text.indexOf(`iifname "${a.bridge}" drop`))
  })

  it('opens no DNS if the host serves none, and no DHCP port without DHCP', () => {
    expect(renderFilter([change(a, { dnsServers: ['9.9.9.9'] })])).not.toContain('dport 53')
    const gateway = renderFilter([change(a, { dhcp: null, dnsServers: ['10.201.1.1'] })])
    expect(gateway).not.toContain('dport 67')
    expect(gateway).toContain('dport 53 accept')
  })

  it('has no rules for bridged networks', () => {
    const bridged: NetworkSpec = { ...a, config: { type: 'bridged', description: '', vlan: 3 } }
    expect(renderFilter([bridged])).toBe(renderFilter([]))
    expect(renderFilter([])).not.toContain('iifname')
  })

  it.runIf(hasNft)('is accepted by the kernel, for none, one and several networks', async () => {
    for (const specs of [[], [a], [a, b, natSpec(3)]]) {
      await exec('unshare', ['-n', 'nft', '-f', '-'], { input: renderFilter(specs) })
    }
  })
})
