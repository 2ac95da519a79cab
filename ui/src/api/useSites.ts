import { useQuery } from '@tanstack/react-query'
import { useMayEverywhere } from './can.ts'
import { siteQueries } from './site-queries.ts'
import type { Site } from './types.ts'

/** The paired sites; none for users who cannot see them. */
export const useSites = (): Site[] =>
  useQuery({ ...siteQueries.list(), enabled: useMayEverywhere('hosts:read') }).data ?? []
