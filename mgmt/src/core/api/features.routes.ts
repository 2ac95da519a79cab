import { z } from 'zod'
import type { Routes } from './http.ts'

/** Features added since the first version. Clients look for names instead of comparing versions. Append only. */
const FEATURES: readonly string[] = []

const ApiInfo = z.strictObject({ version: z.string(), api: z.literal('v1'), features: z.array(z.string()) })

export const featureRoutes =
  (version: string): Routes =>
  api => {
    api.get(
      '/',
      {
        config: { permission: 'public' },
        schema: {
          operationId: 'getApiInfo',
          summary: 'Get version and features',
          tags: ['service'],
          response: { 200: ApiInfo },
        },
      },
      () => ({ version, api: 'v1' as const, features: [...FEATURES] }),
    )
  }
