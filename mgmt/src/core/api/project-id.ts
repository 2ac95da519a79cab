/** The project that every installation has. Its resources have no `projectId`, like those of earlier versions. */
export const DEFAULT_PROJECT_ID = '00000000-0000-7000-8000-000000000001'

export interface InProject {
  readonly projectId?: string | undefined
}

export const projectIdOf = ({ projectId }: InProject): string => projectId ?? DEFAULT_PROJECT_ID

export const isSameProject = (a: InProject, b: InProject): boolean => projectIdOf(a) === projectIdOf(b)

/** To spread into a record or a response. */
export const inProjectOf = ({ projectId }: InProject): { projectId?: string } =>
  projectId === undefined || projectId === DEFAULT_PROJECT_ID ? {} : { projectId }
