import { queryOptions, skipToken } from '@tanstack/react-query'
import { listAll, type Page } from './client.ts'

/** The beginning of a long list that is being read for the first time; `list` fills it in. */
export const firstPage = <T>(kind: string) => queryOptions<Page<T>>({ queryKey: [kind, 'first'], queryFn: skipToken })

/** A whole list. */
export const list = <T>(kind: string) =>
  queryOptions({
    queryKey: [kind, 'list'],
    queryFn: ({ signal, client }) =>
      listAll<T>(`/${kind}`, { signal }, page => client.setQueryData(firstPage<T>(kind).queryKey, page)),
  })
