import type { DashboardName } from './prometheus.schema.ts'

/** Dashboards for Grafana. Pure. */

interface Panel {
  type: 'stat' | 'timeseries'
  title: string
  unit: string
  /** By their legend. */
  queries: Record<string, string>
}

const stat = (title: string, query: string): Panel => ({
  type: 'stat',
  title,
  unit: 'none',
  queries: { [title]: query },
})
const chart = (title: string, unit: string, queries: Panel['queries']): Panel => ({
  type: 'timeseries',
  title,
  unit,
  queries,
})

/** Queries that are filtered by the variables of these names. */
function filteredBy(...variables: string[]) {
  const filters = variables.map(name => `${name}=~"$${name}"`)
  const value = (metric: string, ...more: string[]) => `limiquantix_${metric}{${[...filters, ...more].join(',')}}`
  const rate = (metric: string, ...more: string[]) => `rate(${value(`${metric}_total`, ...more)}[$__rate_interval])`
  return { value, rate }
}

function clusterPanels(): Panel[] {
  const { value, rate } = filteredBy('cluster')
  const poolShare = (metric: string) => ({
    '{{pool}}': `max by (pool, id) (${value(metric)} / ${value('pool_size_bytes')})`,
  })
  return [
    stat('Hosts online', `sum(${value('host_up')})`),
    stat('Hosts with quorum', `sum(${value('cluster_quorum')})`),
    stat('Running VMs', `sum(${value('vm_up')})`),
    stat('Active alerts', `sum(max by (cluster, severity) (${value('alerts')}))`),
    chart('CPU usage', 'percentunit', { '{{host}}': `${rate('host_cpu_seconds')} / ${value('host_cpus')}` }),
    chart('Memory usage', 'percentunit', {
      '{{host}}': `${value('host_memory_used_bytes')} / ${value('host_memory_size_bytes')}`,
    }),
    chart('Used space', 'percentunit', poolShare('pool_used_bytes')),
    chart('Provisioned space', 'percentunit', poolShare('pool_provisioned_bytes')),
    chart('VMs per host', 'none', { '{{host}}': value('host_vms') }),
    chart('Alerts', 'none', { '{{severity}}': `max by (cluster, severity) (${value('alerts')})` }),
  ]
}

function hostPanels(): Panel[] {
  const { value, rate } = filteredBy('cluster', 'host')
  const device = '{{host}} {{device}}'
  const both = (counter: string) => `${rate(`interface_receive_${counter}`)} + ${rate(`interface_transmit_${counter}`)}`
  return [
    chart('CPUs in use, by mode', 'none', {
      '{{mode}}': `sum by (mode) (${rate('host_cpu_mode_seconds', 'mode!="idle"')})`,
    }),
    chart('Used memory', 'bytes', { '{{host}}': value('host_memory_used_bytes') }),
    chart('Pressure', 'percentunit', { '{{host}} {{resource}}': rate('host_pressure_seconds', 'tasks="some"') }),
    chart('Temperatures', 'celsius', { '{{host}} {{chip}} {{sensor}}': value('host_temperature_celsius') }),
    chart('Disk throughput', 'Bps', {
      [`${device} read`]: rate('disk_read_bytes'),
      [`${device} write`]: rate('disk_written_bytes'),
    }),
    chart('Disk latency', 's', {
      [`${device} read`]: `${rate('disk_read_seconds')} / ${rate('disk_reads')}`,
      [`${device} write`]: `${rate('disk_write_seconds')} / ${rate('disk_writes')}`,
    }),
    chart('Network traffic', 'Bps', {
      [`${device} in`]: rate('interface_receive_bytes'),
      [`${device} out`]: rate('interface_transmit_bytes'),
    }),
    chart('Network errors', 'pps', { [`${device} errors`]: both('errors'), [`${device} drops`]: both('drops') }),
    chart('Free system space', 'bytes', { '{{host}} {{mountpoint}}': value('filesystem_available_bytes') }),
    chart('Clock offset', 's', { '{{host}}': value('host_clock_offset_seconds') }),
  ]
}

function vmPanels(): Panel[] {
  const { value, rate } = filteredBy('cluster', 'vm')
  /** Without the host, so that a line continues when its VM migrates. */
  const top = (title: string, unit: string, query: string) =>
    chart(`${title} (top 10)`, unit, { '{{vm}}': `topk(10, max by (vm, id) (${query}))` })
  return [
    top('CPU usage', 'percentunit', `${rate('vm_cpu_seconds')} / ${value('vm_cpus')}`),
    top('Used memory', 'bytes', value('vm_memory_used_bytes')),
    top('Disk throughput', 'Bps', `${rate('vm_disk_read_bytes')} + ${rate('vm_disk_written_bytes')}`),
    top('Disk operations', 'iops', `${rate('vm_disk_reads')} + ${rate('vm_disk_writes')}`),
    top('Network traffic', 'Bps', `${rate('vm_network_receive_bytes')} + ${rate('vm_network_transmit_bytes')}`),
    chart('VMs by status', 'none', { '{{state}}': `sum by (state) (${value('vm_power_state')})` }),
  ]
}

const DASHBOARDS = {
  cluster: { title: 'Cluster', panels: clusterPanels, variables: [] },
  hosts: { title: 'Hosts', panels: hostPanels, variables: ['host'] },
  vms: { title: 'Virtual machines', panels: vmPanels, variables: ['vm'] },
}
const datasource = { type: 'prometheus', uid: '$datasource' }
const COLUMNS = 24
const SIZES = { stat: { w: 6, h: 4 }, timeseries: { w: 12, h: 8 } }

/** "All" also matches series without the label, such as those of static targets without a `cluster`. */
const variable = (name: string, series: string) => ({
  type: 'query',
  name,
  datasource,
  query: `label_values(${series}, ${name})`,
  refresh: 2,
  sort: 1,
  multi: true,
  includeAll: true,
  allValue: '.*',
  current: { text: 'All', value: '$__all' },
})

export function dashboard(name: DashboardName) {
  const { title, panels, variables } = DASHBOARDS[name]
  let next = { x: 0, y: 0 }
  const place = ({ w, h }: { w: number; h: number }) => {
    const { x, y } = next
    next = x + w < COLUMNS ? { x: x + w, y } : { x: 0, y: y + h }
    return { x, y, w, h }
  }
  return {
    uid: `limiquantix-${name}`,
    title: `LimiQuantix / ${title}`,
    tags: ['limiquantix'],
    schemaVersion: 39,
    time: { from: 'now-6h', to: 'now' },
    refresh: '1m',
    links: [{ type: 'dashboards', tags: ['limiquantix'], includeVars: true, keepTime: true }],
    templating: {
      list: [
        { type: 'datasource', name: 'datasource', query: 'prometheus' },
        variable('cluster', 'limiquantix_build_info'),
        ...variables.map(label => variable(label, filteredBy('cluster').value(`${label}_up`))),
      ],
    },
    panels: panels().map(({ unit, queries, ...panel }, index) => ({
      id: index + 1,
      ...panel,
      datasource,
      gridPos: place(SIZES[panel.type]),
      fieldConfig: { defaults: { unit, color: { mode: 'palette-classic' } }, overrides: [] },
      targets: Object.entries(queries).map(([legendFormat, expr], at) => ({ refId: `Q${at}`, expr, legendFormat })),
    })),
  }
}
