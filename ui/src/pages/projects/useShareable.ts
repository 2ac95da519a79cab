import { useQuery } from '@tanstack/react-query'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'
import { readAll } from '../../api/query.ts'
import { useShownNames } from '../../api/useShownNames.ts'
/** The pools, networks and images of all projects, whichever is chosen in the top bar. */
export function useShareable() {
  const names = new Map(useProjects().map(({ id, name }) => [id, name]))
  const shown = useShownNames('networks')
  const choices = (all: readonly { id: string; name: string; projectId?: string | undefined }[] | undefined) =>
    all?.map(({ id, name, projectId }) => ({
      value: id,
      label: name,
      description: projectId && `In ${names.get(projectId)}`,
    }))
  return [
    {
      field: 'poolIds',
      label: 'Shared pools',
      nouns: ['a pool', 'pools'],
      items: choices(useQuery(queries.pools()).data),
    },
    {
      field: 'networkIds',
      label: 'Shared networks',
      nouns: ['a network', 'networks'],
      items: choices(useQuery(readAll(['networks', 'list', 'all'], '/networks')).data?.map(shown)),
    },
    {
      field: 'imageIds',
      label: 'Shared images',
      nouns: ['an image', 'images'],
      items: choices(useQuery(readAll(['images', 'list', 'all'], '/images')).data),
    },
  ] as const
}
