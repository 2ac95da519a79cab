import { hash } from 'node:crypto'

/** The template for Zabbix 7.0. One item reads `/metrics`, and all others depend on it. Pure. */

const TEMPLATE = 'LimiQuantix by HTTP'
const GROUP = 'Templates/Virtualization'
const MASTER = 'limiquantix.metrics'

type Priority = 'WARNING' | 'AVERAGE' | 'HIGH'

interface Item {
  metric: string
  name: string
  units?: string
  /** In `when`, `@name` stands for the item of that metric. */
  trigger?: { name: string; when: string; priority: Priority }
  /** The value while the series is absent. Without it, the item then records nothing. */
  absent?: string
}

/** Finds resources by the series of `metric`. `identity` has the labels that tell them apart. */
interface Discovery {
  name: string
  metric: string
  filter?: string
  identity: readonly string[]
  shown: readonly string[]
  items: readonly Item[]
}

const traffic = (subject: string, prefix: string): Item[] => [
  { metric: `${subject}_cpu_seconds_total`, name: `${prefix}CPUs in use` },
  { metric: `${subject}_cpus`, name: `${prefix}CPUs` },
  { metric: `${subject}_memory_size_bytes`, name: `${prefix}Memory size`, units: 'B' },
  { metric: `${subject}_memory_used_bytes`, name: `${prefix}Memory in use`, units: 'B' },
  { metric: `${subject}_disk_read_bytes_total`, name: `${prefix}Disk reads`, units: 'Bps' },
  { metric: `${subject}_disk_written_bytes_total`, name: `${prefix}Disk writes`, units: 'Bps' },
  { metric: `${subject}_network_receive_bytes_total`, name: `${prefix}Network received`, units: 'Bps' },
  { metric: `${subject}_network_transmit_bytes_total`, name: `${prefix}Network sent`, units: 'Bps' },
]

const HOST_ITEMS: readonly Item[] = [
  {
    metric: 'host_up',
    name: 'Responding',
    trigger: { name: 'No metrics for 5 minutes', when: 'nodata(@host_up,5m)=1', priority: 'HIGH' },
  },
  {
    metric: 'cluster_quorum',
    name: 'Quorum',
    trigger: { name: 'The host has no quorum', when: 'max(@cluster_quorum,#3)=0', priority: 'HIGH' },
  },
  { metric: 'host_maintenance', name: 'Maintenance mode' },
  { metric: 'host_vms', name: 'Virtual machines' },
  ...traffic('host', ''),
]

const alerts = (severity: string, priority: Priority): Discovery => ({
  name: `Alerts (${severity})`,
  metric: 'alert_info',
  filter: `{severity="${severity}"}`,
  identity: ['id', 'severity'],
  shown: ['title'],
  items: [
    {
      metric: 'alert_info',
      name: 'Alert: {#TITLE}',
      absent: '0',
      trigger: { name: '{#TITLE}', when: 'last(@alert_info)=1 and {$LIMIQUANTIX.ALERTS}=1', priority },
    },
  ],
})

const DISCOVERIES: readonly Discovery[] = [
  alerts('warning', 'WARNING'),
  alerts('critical', 'HIGH'),
  {
    name: 'Virtual machines',
    metric: 'vm_up',
    identity: ['id'],
    shown: ['vm'],
    items: [
      { metric: 'vm_autostart', name: 'VM {#VM}: Autostart', absent: '0' },
      { metric: 'vm_template', name: 'VM {#VM}: Template' },
      {
        metric: 'vm_up',
        name: 'VM {#VM}: Running',
        trigger: {
          name: '{#VM} is set to start with its host, but is not running',
          when: 'max(@vm_up,10m)=0 and last(@vm_autostart)=1 and last(@vm_template)=0',
          priority: 'AVERAGE',
        },
      },
      ...traffic('vm', 'VM {#VM}: '),
    ],
  },
  {
    name: 'Storage pools',
    metric: 'pool_up',
    identity: ['id'],
    shown: ['pool'],
    items: [
      { metric: 'pool_up', name: 'Pool {#POOL}: Online' },
      { metric: 'pool_size_bytes', name: 'Pool {#POOL}: Capacity', units: 'B' },
      { metric: 'pool_used_bytes', name: 'Pool {#POOL}: Used', units: 'B' },
      { metric: 'pool_provisioned_bytes', name: 'Pool {#POOL}: Provisioned', units: 'B' },
    ],
  },
  {
    name: 'Backup jobs',
    metric: 'backup_job_vms',
    identity: ['id'],
    shown: ['backup_job'],
    items: [
      { metric: 'backup_job_vms', name: 'Backup job {#BACKUP_JOB}: VMs' },
      { metric: 'backup_job_failed_vms', name: 'Backup job {#BACKUP_JOB}: Failed VMs' },
      { metric: 'backup_job_overdue_vms', name: 'Backup job {#BACKUP_JOB}: Overdue VMs' },
    ],
  },
  {
    name: 'Projects',
    metric: 'project_used_vms',
    identity: ['id'],
    shown: ['project'],
    items: [
      { metric: 'project_used_cpus', name: 'Project {#PROJECT}: CPUs' },
      { metric: 'project_used_memory_bytes', name: 'Project {#PROJECT}: Memory', units: 'B' },
      { metric: 'project_used_storage_bytes', name: 'Project {#PROJECT}: Storage', units: 'B' },
    ],
  },
]

/** Zabbix updates an imported template by these, so they must not change between versions. It insists on version 4. */
function uuidOf(key: string): string {
  const hex = hash('sha256', `${TEMPLATE} ${key}`)
  return `${hex.slice(0, 12)}4${hex.slice(13, 16)}8${hex.slice(17, 32)}`
}

const macroOf = (label: string) => `{#${label.toUpperCase()}}`
const slugOf = (name: string) => name.toLowerCase().match(/\w+/g)?.join('_')

function keyOf(metric: string, discovery?: Discovery): string {
  return `limiquantix.${metric}${discovery ? `[${slugOf(discovery.name)},{#ID}]` : ''}`
}

function itemOf({ metric, name, units = '', absent }: Item, discovery?: Discovery) {
  const key = keyOf(metric, discovery)
  const labels = discovery?.identity.map(label => `${label}="${macroOf(label)}"`)
  const extract = {
    type: 'PROMETHEUS_PATTERN',
    parameters: [`limiquantix_${metric}${labels ? `{${labels}}` : ''}`, 'value', ''],
    ...(absent ? { error_handler: 'CUSTOM_VALUE', error_handler_params: absent } : { error_handler: 'DISCARD_VALUE' }),
  }
  const rate = metric.endsWith('_total') ? [{ type: 'CHANGE_PER_SECOND', parameters: [''] }] : []
  return { ...dependent(key, name), value_type: 'FLOAT', units, preprocessing: [extract, ...rate] }
}

const dependent = (key: string, name: string) => ({
  uuid: uuidOf(key),
  name,
  key,
  type: 'DEPENDENT',
  delay: '0',
  master_item: { key: MASTER },
})

const triggersOf = (items: readonly Item[], discovery?: Discovery) =>
  items.flatMap(({ metric, trigger }) => {
    if (trigger === undefined) return []
    const { name, when, priority } = trigger
    const expression = when.replace(/@(\w+)/g, (_, other) => `/${TEMPLATE}/${keyOf(other, discovery)}`)
    return { uuid: uuidOf(`trigger ${keyOf(metric, discovery)}`), name, expression, priority }
  })

function ruleOf(discovery: Discovery) {
  const { name, metric, filter = '', identity, shown, items } = discovery
  const series = { type: 'PROMETHEUS_TO_JSON', parameters: [`limiquantix_${metric}${filter}`] }
  return {
    ...dependent(`limiquantix.discovery.${slugOf(name)}`, name),
    // The items of a resource that has gone must get one more value, or their problems would never be resolved.
    enabled_lifetime_type: 'DISABLE_AFTER',
    enabled_lifetime: '1h',
    preprocessing: [series, { type: 'DISCARD_UNCHANGED_HEARTBEAT', parameters: ['10m'] }],
    lld_macro_paths: [...identity, ...shown].map(label => ({ lld_macro: macroOf(label), path: `$.labels.${label}` })),
    item_prototypes: items.map(item => itemOf(item, discovery)),
    trigger_prototypes: triggersOf(items, discovery),
  }
}

const masterItem = () => ({
  uuid: uuidOf(MASTER),
  name: 'Get metrics',
  key: MASTER,
  type: 'HTTP_AGENT',
  url: '{$LIMIQUANTIX.URL}/metrics',
  headers: [{ name: 'Authorization', value: 'Bearer {$LIMIQUANTIX.TOKEN}' }],
  verify_peer: 'YES',
  verify_host: 'YES',
  follow_redirects: 'NO',
  delay: '{$LIMIQUANTIX.INTERVAL}',
  timeout: '20s',
  value_type: 'TEXT',
  history: '0',
  trends: '0',
})

const MACROS = [
  { macro: '{$LIMIQUANTIX.URL}', description: 'The address of the host, such as https://host-1.example.org.' },
  { macro: '{$LIMIQUANTIX.TOKEN}', type: 'SECRET_TEXT', description: 'An API token with the viewer role.' },
  { macro: '{$LIMIQUANTIX.INTERVAL}', value: '1m', description: 'How often the metrics are read.' },
  { macro: '{$LIMIQUANTIX.ALERTS}', value: '1', description: 'Whether alerts of the cluster become problems here.' },
]

export const zabbixTemplate = () => ({
  zabbix_export: {
    version: '7.0',
    template_groups: [{ uuid: uuidOf(GROUP), name: GROUP }],
    templates: [
      {
        uuid: uuidOf(TEMPLATE),
        template: TEMPLATE,
        name: TEMPLATE,
        groups: [{ name: GROUP }],
        macros: MACROS,
        items: [masterItem(), ...HOST_ITEMS.map(item => itemOf(item))],
        discovery_rules: DISCOVERIES.map(ruleOf),
      },
    ],
    triggers: triggersOf(HOST_ITEMS),
  },
})
