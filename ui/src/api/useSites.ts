import { useQuery } from '@tanstack/react-query'
import type { Site } from '../../../mgmt/api-types.ts'
import { useMayEverywhere } from './can.ts'
import { siteQueries } from './site-queries.ts'

/** The paired sites; none for users who cannot see them. */
export const useSites = (): Site[] =>
  useQuery({ ...siteQueries.list(), enabled: useMayEverywhere('hosts:read') }).data ?? []
