import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { useProjects } from '../api/access-queries.ts'
import { projectStore } from '../api/chosen-project.ts'
import { mayLeave } from '../stores/unsaved.ts'
import { Select } from '../ui/Select.tsx'

const KEY = 'limiquantix.project'
const KINDS = ['vms', 'folders', 'volumes', 'uploads', 'images', 'networks', 'security-groups']

/** Chooses the project to work in, for this browser tab. With a single project, nothing is shown. */
export function ProjectSwitcher() {
  const client = useQueryClient()
  const projects = useProjects()
  const [id, setId] = useState(() => sessionStorage.getItem(KEY))
  const chosen = (projects.length > 1 && projects.find(project => project.id === id)) || null
  useEffect(() => {
    if (projectStore.get() === chosen) return
    projectStore.set(chosen)
    for (const kind of KINDS) void client.resetQueries({ queryKey: [kind] })
  }, [client, chosen])
  if (projects.length < 2) return null
  const options = projects
    .map(({ id, name }) => ({ value: id, label: name }))
    .sort((a, b) => a.label.localeCompare(b.label))
  return (
    <Select
      aria-label="Current project"
      className="w-40 max-sm:w-28"
      options={[{ value: '', label: 'All projects' }, ...options]}
      value={chosen?.id ?? ''}
      onChange={async next => {
        if (!(await mayLeave())) return
        sessionStorage.setItem(KEY, next)
        setId(next)
      }}
    />
  )
}
