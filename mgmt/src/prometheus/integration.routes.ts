import { stringify } from 'yaml'
import { z } from 'zod'
import type { Routes } from '../core/api/http.ts'
import { alertingRules } from './alerting.rules.ts'
import { dashboard } from './dashboards.rules.ts'
import { DashboardParams, PrometheusTargets, TargetQuery } from './prometheus.schema.ts'
import { zabbixTemplate } from './zabbix-template.ts'

const tags = ['alerts']
const config = { permission: 'hosts:read', servedBy: 'any' } as const

/** Service discovery, and the files that set up Prometheus, Grafana and Zabbix. */
export const integrationRoutes =
  (targets: (domain: string | undefined) => Promise<PrometheusTargets>): Routes =>
  api => {
    api.get(
      '/metrics/targets',
      {
        config,
        schema: {
          operationId: 'getPrometheusTargets',
          tags,
          summary: 'Get all hosts for the HTTP service discovery of Prometheus',
          querystring: TargetQuery,
          response: { 200: PrometheusTargets },
        },
      },
      async ({ query }) => await targets(query.domain),
    )
    api.get(
      '/metrics/rules',
      {
        config,
        schema: {
          operationId: 'getPrometheusRules',
          tags,
          summary: 'Download alerting rules for Prometheus',
          produces: ['application/yaml'],
          response: { 200: z.string() },
        },
      },
      async (_request, reply) => reply.type('application/yaml').send(stringify(alertingRules(), { lineWidth: 0 })),
    )
    api.get(
      '/metrics/zabbix-template',
      {
        config,
        schema: {
          operationId: 'getZabbixTemplate',
          tags,
          summary: 'Download a template for Zabbix',
          produces: ['application/yaml'],
          response: { 200: z.string() },
        },
      },
      async (_request, reply) =>
        reply.type('application/yaml').send(stringify(zabbixTemplate(), { lineWidth: 0, version: '1.1' })),
    )
    api.get(
      '/metrics/dashboards/:dashboard',
      {
        config,
        schema: {
          operationId: 'getGrafanaDashboard',
          tags,
          summary: 'Download a dashboard for Grafana',
          params: DashboardParams,
          response: { 200: z.record(z.string(), z.unknown()).meta({ title: 'GrafanaDashboard' }) },
        },
      },
      ({ params }) => dashboard(params.dashboard),
    )
  }
