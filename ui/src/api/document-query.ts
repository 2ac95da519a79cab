import { queryOptions } from '@tanstack/react-query'
import type { ApiDocument } from '../../../automation/commands/openapi.ts'
import { api } from './client.ts'

export const documentQuery = queryOptions({
  queryKey: ['openapi'],
  queryFn: async () => (await api('GET', '/openapi.json')) as ApiDocument,
  staleTime: 'static',
})
