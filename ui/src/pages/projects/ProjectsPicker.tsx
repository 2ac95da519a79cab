import { useQuery } from '@tanstack/react-query'
import { accessQueries } from '../../api/access-queries.ts'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { byName } from '../../util/sort.ts'

type Props = { label: string; hint?: string; value: readonly string[]; onChange: (ids: string[]) => void }

/** Chooses several projects by their names. */
export function ProjectsPicker(props: Props) {
  const projects = useQuery(accessQueries.projects()).data?.toSorted(byName)
  const items = projects?.map(({ id, name }) => ({ value: id, label: name }))
  return <MultiPicker {...props} nouns={['a project', 'projects']} items={items} />
}
