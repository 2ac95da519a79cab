import { z } from 'zod'
import { parseEndpoint } from '../../core/lib/endpoint.ts'

export const PrometheusTargets = z.array(
  z.strictObject({ targets: z.array(z.string()), labels: z.record(z.string(), z.string()) }),
)
export type PrometheusTargets = z.infer<typeof PrometheusTargets>

export const TargetQuery = z.strictObject({
  domain: z
    .string()
    .trim()
    .max(200)
    .refine(text => !/[:/]/.test(text) && 'host' in parseEndpoint(`host.${text}`), 'enter a domain such as example.org')
    .optional()
    .meta({ description: 'lists hosts by their names in this domain instead of by address' }),
})

export const DashboardParams = z.strictObject({ dashboard: z.enum(['cluster', 'hosts', 'vms']) })
export type DashboardName = z.infer<typeof DashboardParams>['dashboard']
