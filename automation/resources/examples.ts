import type { Values } from './model.ts'

/** A resource as both tools spell it, but for the `_wo` of Terraform's secrets. */
export interface Example {
  values: Values
  change?: Values
  /** The kinds whose examples it names. They come first in the list. */
  after?: string[]
}

/** What only a running site knows. */
export type Facts = Record<
  | 'file'
  | 'address'
  | 'code'
  | 'certificate'
  | 'key'
  | 'sourceVmId'
  | 'secondHostId'
  | 'clients'
  | 'siteAddress'
  | 'siteCode',
  string
>

/** Also what the simulated iSCSI target asks for. */
export const SECRET = 'correct-password'
/** Nothing listens there. */
export const CLOSED = '127.0.0.1:1'
const alpha = { host_id: 'alpha' }

const onNas = (path: string) => ({ type: 'nfs', server: 'nas.example', path })
/** The exports of a simulated site. */
export const NAS = { pool: onNas('/srv/vms'), vault: onNas('/vault'), earlier: onNas('/earlier') }

/**
 * One of each kind. The tests apply them, and the provider's reference and `ansible-doc` show them. Some values are
 * deliberately not in the form in which the host stores them.
 */
export const examples = (facts: Partial<Facts> = {}, nfs = NAS): Record<string, Example> => ({
  cluster_member: { values: { address: facts.address, code: facts.code } },
  cluster: { values: { name: 'site' }, change: { name: 'north' } },
  site: {
    values: { name: 'hq', address: facts.siteAddress, code: facts.siteCode, accepts: { role: 'viewer' } },
    change: { accepts: { role: 'operator' } },
  },
  folder: { values: { name: 'Web shop' } },
  network: {
    values: { name: 'inner', type: 'overlay', subnet: '10.8.0.0/24' },
    change: { description: 'Grüße', domain: 'corp.example' },
  },
  pool: {
    values: { name: 'nas', source: nfs.pool },
    change: { description: 'NAS' },
  },
  image: { values: { name: 'tools', file: facts.file }, change: { description: 'drivers' } },
  volume: {
    values: { name: 'data', size_bytes: 2 ** 30, pool_id: 'nas', provisioning: 'thin' },
    change: { size_bytes: 2 ** 33 },
    after: ['pool'],
  },
  vm: {
    values: {
      name: 'web',
      folder_id: 'Web shop',
      cdrom_image_id: 'tools',
      tags: ['b', 'a'],
      disks: [{ name: 'root', size_gib: 2, provisioning: 'thin' }],
      nics: [{ network_id: 'inner', addresses: ['10.8.0.9'] }],
      cloud_init: { user: 'ops', password: SECRET },
    },
    change: { cpus: 3, description: 'front' },
    after: ['folder', 'image', 'network'],
  },
  vm_snapshot: { values: { vm_id: 'web', name: 'Day 1' }, change: { description: 'clean' }, after: ['vm'] },
  vm_snapshot_schedule: { values: { vm_id: 'web', every: 'week', keep: 3 }, change: { keep: 5 }, after: ['vm'] },
  resource_pool: { values: { name: 'lab', cpu_limit: 1.5 }, change: { cpu_shares: 400, memory_limit_mib: 4096 } },
  schedule: {
    values: { name: 'evening', action: 'shutdown', tags: ['office'], schedule: { every: 'day', time: '19:00' } },
    change: { enabled: false },
  },
  affinity_rule: { values: { name: 'apart', type: 'apart', tags: ['a'] }, change: { enabled: false } },
  router: {
    values: {
      name: 'edge',
      network_ids: ['inner'],
      uplink: { network_id: 'uplink', address: '203.0.113.10/24', gateway: '203.0.113.1' },
    },
    change: {
      routes: [{ destination: '10.9.0.0/24', next_hop: '10.8.0.9' }],
      port_forwards: [{ protocol: 'udp', port: 10_000, last_port: 20_000, vm_id: 'web' }],
    },
    after: ['vm'],
  },
  vpn: {
    values: { name: 'office', router_id: 'edge', subnet: '10.250.0.0/24' },
    change: { peers: [{ name: 'ana', public_key: Buffer.alloc(32, 1).toString('base64') }] },
    after: ['router'],
  },
  security_group: {
    values: { name: 'web', vm_ids: ['web'], rules: [{ direction: 'inbound', protocol: 'tcp', ports: '80, 443' }] },
    change: {
      rules: [
        { direction: 'outbound', peer: { type: 'addresses', cidrs: ['10.0.0.0/8'] } },
        { direction: 'inbound', protocol: 'tcp', ports: '22' },
        { direction: 'outbound', action: 'deny', priority: 10, protocol: 'tcp', ports: '25' },
      ],
    },
    after: ['vm'],
  },
  backup_target: {
    values: { name: 'vault', location: nfs.vault, passphrase: SECRET },
    change: { quota_gib: 500 },
  },
  backup_job: {
    values: { name: 'nightly', backup_target_id: 'vault', tags: ['none'], schedule: { every: 'day' } },
    change: { retention: { daily: 3 } },
    after: ['backup_target'],
  },
  replication: {
    values: { name: 'web', vm_id: 'web', enabled: false },
    change: { interval_seconds: 60 },
    after: ['cluster_member', 'pool', 'vm'],
  },
  standby_vm: {
    values: { name: 'spare', backup_target_id: 'earlier', source_vm_id: facts.sourceVmId, enabled: false },
    change: { max_lag_hours: 48 },
  },
  recovery_plan: {
    values: { name: 'shop', groups: [{ standby_vm_ids: ['spare'] }] },
    change: {
      groups: [{ standby_vm_ids: ['spare'], delay_seconds: 30 }],
      project_mappings: [{ from: 'acme', project_id: 'default' }],
    },
    after: ['standby_vm'],
  },
  alert_rule: {
    values: { name: 'hot', target: 'hosts', metric: 'cpuPercent', threshold: 90.1 },
    change: { minutes: 9 },
  },
  silence: {
    values: { name: 'works', tags: ['a'], ends_at: '2099-01-01T00:00:00.000Z' },
    change: { host_ids: ['alpha'] },
  },
  notification_channel: {
    values: { name: 'hook', type: 'webhook', enabled: false, url: `https://${CLOSED}/${SECRET}`, secret: SECRET },
    change: { min_severity: 'critical' },
  },
  user: { values: { name: 'ada', role: 'viewer', password: SECRET, disabled: true }, change: { disabled: false } },
  token: { values: { name: 'monitoring', role: 'viewer', expires_in_days: 30 } },
  project: { values: { name: 'shop', network_ids: ['uplink'] }, change: { address_range: '10.192.0.0/20' } },
  role: { values: { name: 'helpdesk', permissions: ['vms:power'] }, change: { permissions: ['vms:console'] } },
  user_group: { values: { name: 'staff', users: ['admin'] }, change: { external_groups: ['Staff'] } },
  grant: {
    values: { name: 'staff-in-shop', user_group_id: 'staff', role_id: 'helpdesk', project_id: 'shop' },
    change: { role_id: 'viewer' },
    after: ['project', 'role', 'user_group'],
  },
  iscsi_target: {
    values: { target: 'iqn.2026-12.example.nas:disks', portals: ['nas.example'] },
    after: ['cluster_member'],
  },
  host_iscsi_target: {
    values: {
      ...alpha,
      target: 'iqn.2026-12.example.nas:backup',
      portals: ['nas.example:3260'],
      chap: { user: 'host', password: SECRET },
    },
  },
  nvme_subsystem: { values: { name: 'flash', nqn: 'nqn.2026-12.com.example:flash', portals: ['192.0.2.40:4420'] } },
  bmc: {
    values: { ...alpha, protocol: 'ipmi', address: 'bmc-alpha.example', user: 'root', password: SECRET },
    change: { power_on: false },
  },
  pool_fencing: { values: { pool_id: 'rbd', enabled: true }, change: { enabled: false } },
  high_availability: { values: { enabled: false } },
  failover_capacity: { values: { host_failures: 2 }, change: { host_failures: 1 } },
  load_balancing: { values: { threshold: 'small' }, change: { threshold: 'full' } },
  migration_settings: { values: { max_outgoing: 3 }, change: { bandwidth_mib_per_second: 12.5 } },
  project_quota: { values: { project_id: 'default', vms: 500 }, change: { storage_gib: 100_000 } },
  prices: { values: { currency: 'EUR', cpu: 0.01 }, change: { storage: 0.08 } },
  audit_retention: { values: { days: 400 }, change: { days: 500 } },
  memory_settings: { values: { limit_percent: 400 }, change: { ballooning: true } },
  recycle_bin_settings: { values: { hours: 48 }, change: { hours: 24 } },
  update_feed_settings: { values: { enabled: false }, change: { enabled: true } },
  download_settings: { values: { allow_private_addresses: true }, change: { allow_private_addresses: false } },
  proxy_settings: {
    values: { url: `http://${CLOSED}`, user: 'me', password: SECRET },
    change: { exceptions: ['nas.example'] },
  },
  single_sign_on_settings: {
    values: { enabled: false, name: 'Company', issuer: `https://${CLOSED}`, client_id: 'lqx', client_secret: SECRET },
    change: { groups: [{ group: 'ops', role: 'operator' }] },
  },
  ldap_settings: {
    values: {
      enabled: false,
      type: 'ldap',
      servers: [`ldaps://${CLOSED}`],
      base_dn: 'dc=example',
      bind_dn: 'cn=lqx',
      bind_password: SECRET,
    },
    change: { otherwise: 'viewer' },
  },
  saml_settings: { values: { enabled: false, name: 'Company', metadata: '' }, change: { groups_attribute: 'roles' } },
  customer_port_settings: { values: { enabled: false, port: 8444 }, change: { sources: ['192.0.2.0/24'] } },
  security_settings: { values: { trusted_proxies: ['192.0.2.1/32'] }, change: { modern_ciphers_only: true } },
  two_factor_settings: { values: { required_for: 'none' } },
  acme_settings: {
    values: { ...alpha, enabled: false, directory: `https://${CLOSED}/acme` },
    change: { names: ['a.example.org'] },
  },
  host_time: { values: { ...alpha, time_zone: 'Europe/Berlin', ntp_servers: [] }, change: { time_zone: 'UTC' } },
  host_sriov_device: {
    values: { ...alpha, address: '0000:41:00.1', virtual_functions: 4 },
    change: { virtual_functions: 0 },
  },
  host_keyboard: { values: { ...alpha, layout: 'de' }, change: { layout: 'fr' } },
  host_ups: { values: { ...alpha, devices: [], battery_minutes: 10 }, change: { battery_percent: 30 } },
  host_guest_shutdown: { values: { ...alpha, timeout_seconds: 200 }, change: { timeout_seconds: 100 } },
  log_forwarding: { values: { ...alpha, enabled: false, server: '127.0.0.1' }, change: { port: 1 } },
  network_boot: { values: { ...alpha, enabled: false, unassigned: 'disk' }, change: { unassigned: 'wait' } },
  host_firewall: { values: { ...alpha, sources: [facts.clients] } },
  management_network: { values: { ...alpha, method: 'dhcp', vlan: 7 } },
  host_networks: {
    values: {
      networks: [
        {
          name: 'san',
          purposes: ['storage'],
          vlan: 30,
          subnet: '10.30.0.0/24',
          routes: [{ destination: '10.31.0.0/24', gateway: '10.30.0.254' }],
          hosts: [{ ...alpha, address: '10.30.0.1' }],
        },
      ],
    },
    after: ['cluster_member'],
  },
  host: { values: { host_id: facts.secondHostId, host_name: 'second' } },
  certificate: {
    values: { host_id: facts.secondHostId, certificate: facts.certificate, key: facts.key },
    after: ['host'],
  },
})
