import { stringify } from 'yaml'
import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { alertingRules } from './alerting.rules.ts'
import { dashboard } from './dashboards.rules.ts'
import { DashboardParams, PrometheusTargets, TargetQuery } from './prometheus.schema.ts'
import { zabbixTemplate } from './zabbix-template.ts'

const config = { permission: 'hosts:read', servedBy: 'any' } as const

/** Service discovery, and the files that set up Prometheus, Grafana and Zabbix. */
export const integrationRoutes =
  (targets: (domain: string | undefined) => Promise<PrometheusTargets>): Routes =>
  api => {
    const { route } = operationsOf(api, 'alerts')

    route('GET /metrics/targets', {
      operationId: 'getPrometheusTargets',
      summary: 'Get all hosts for the HTTP service discovery of Prometheus',
      query: TargetQuery,
      response: PrometheusTargets,
      ...config,
      sites: 'open',
      run: ({ query }) => targets(query.domain),
    })
    route('GET /metrics/rules', {
      operationId: 'getPrometheusRules',
      summary: 'Download alerting rules for Prometheus',
      produces: ['application/yaml'],
      response: z.string(),
      ...config,
      sites: 'open',
      run: ({ reply }) => reply.type('application/yaml').send(stringify(alertingRules(), { lineWidth: 0 })),
    })
    route('GET /metrics/zabbix-template', {
      operationId: 'getZabbixTemplate',
      summary: 'Download a template for Zabbix',
      produces: ['application/yaml'],
      response: z.string(),
      ...config,
      sites: 'open',
      run: ({ reply }) =>
        reply.type('application/yaml').send(stringify(zabbixTemplate(), { lineWidth: 0, version: '1.1' })),
    })
    route('GET /metrics/dashboards/:dashboard', {
      operationId: 'getGrafanaDashboard',
      summary: 'Download a dashboard for Grafana',
      params: DashboardParams,
      response: z.record(z.string(), z.unknown()).meta({ title: 'GrafanaDashboard' }),
      ...config,
      sites: 'open',
      run: ({ params }) => dashboard(params.dashboard),
    })
  }
