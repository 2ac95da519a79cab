import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import { parse, stringify } from 'yaml'
import type { alertingRules } from '../monitoring/prometheus/alerting.rules.ts'
import type { dashboard } from '../monitoring/prometheus/dashboards.rules.ts'
import { DashboardParams } from '../monitoring/prometheus/prometheus.schema.ts'
import { exec } from '../system/exec.ts'
import { unpacked } from './debian-tools.ts'
import { freePort } from './ports.ts'

type Labels = Record<string, string>

/** Returns the body of a path below `/api/v1`. */
export type Download = (path: string) => Promise<string>

/** The queries of all dashboards with "All" selected, and those of the alerting rules without their thresholds. */
export async function offeredQueries(download: Download): Promise<string[]> {
  const { groups }: ReturnType<typeof alertingRules> = parse(await download('/metrics/rules'))
  const queries = groups.flatMap(({ rules }) =>
    rules.map(({ expr }) => expr.replaceAll(/^absent| (==|<|>) [\d.]+$/g, '')),
  )
  for (const name of DashboardParams.shape.dashboard.options) {
    const { panels, templating }: ReturnType<typeof dashboard> = JSON.parse(
      await download(`/metrics/dashboards/${name}`),
    )
    queries.push(...panels.flatMap(({ targets }) => targets.map(({ expr }) => expr)))
    queries.push(...templating.list.flatMap(({ query }) => /^label_values\((.*), \w+\)$/.exec(query)?.[1] ?? []))
  }
  return queries.map(query => query.replaceAll('$__rate_interval', '5m').replaceAll(/\$\w+/g, '.*'))
}

/** Debian's Prometheus on loopback, with the downloaded rules and one job, to which `job` adds targets and credentials. */
export async function prometheus(download: Download, job: object) {
  const program = join(await unpacked('prometheus.sh'), 'usr/bin/prometheus')
  const directory = await mkdtemp(join(tmpdir(), 'lqx-prometheus-'))
  const config = {
    global: { scrape_interval: '4s', evaluation_interval: '2s' },
    rule_files: ['rules.yml'],
    scrape_configs: [{ job_name: 'limiquantix', scheme: 'https', ...job }],
  }
  await writeFile(join(directory, 'rules.yml'), await download('/metrics/rules'))
  await writeFile(join(directory, 'config.yml'), stringify(config))
  const address = `127.0.0.1:${await freePort()}`
  const flags = [
    `--config.file=${directory}/config.yml`,
    `--storage.tsdb.path=${directory}/data`,
    `--web.listen-address=${address}`,
  ]
  const stop = new AbortController()
  const ended = exec(program, flags, { signal: stop.signal, timeoutMs: 3_600_000 })
  const get = async <T>(path: string): Promise<T> => {
    const response = await fetch(`http://${address}/api/v1/${path}`)
    if (!response.ok) throw new Error(`${decodeURIComponent(path)}: ${await response.text()}`)
    return ((await response.json()) as { data: T }).data
  }
  const query = async (text: string) => {
    const { result } = await get<{ result: { metric: Labels; value: [number, string] }[] }>(
      `query?query=${encodeURIComponent(text)}`,
    )
    return result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }))
  }
  await Promise.race([ended, vi.waitFor(() => query('up'), { timeout: 60_000, interval: 200 })])
  return {
    query,
    /** Throws for an invalid query. */
    async withoutData(queries: readonly string[]): Promise<string[]> {
      const results = await Promise.all(queries.map(query))
      return queries.filter((_, index) => results[index]?.length === 0)
    },
    targets: async () =>
      (await get<{ activeTargets: { labels: Labels; health: string; lastError: string }[] }>('targets')).activeTargets,
    alerts: async () => (await get<{ alerts: { labels: Labels; annotations: Labels }[] }>('alerts')).alerts,
    async [Symbol.asyncDispose]() {
      stop.abort()
      await ended.catch(() => {})
      await rm(directory, { recursive: true })
    },
  }
}
