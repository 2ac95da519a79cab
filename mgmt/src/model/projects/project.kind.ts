import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { builtIn, defineKind } from '../../core/kinds/declarations.ts'
import { ProjectConfig } from './project.schema.ts'

const description = 'Everything that is not in another project'

export const projectKind = defineKind({
  name: 'projects',
  noun: 'project',
  scope: 'shared',
  restore: 'preselected',
  config: ProjectConfig,
  builtIn: [
    builtIn(DEFAULT_PROJECT_ID, 'default', {
      description,
      addressRange: null,
      poolIds: [],
      networkIds: [],
      imageIds: [],
    }),
  ],
  permissions: { read: 'projects:read', write: 'settings:write' },
  references: {
    poolIds: { to: 'pools', ids: config => config.poolIds, weak: true },
    networkIds: { to: 'networks', ids: config => config.networkIds, weak: true },
    imageIds: { to: 'images', ids: config => config.imageIds, weak: true },
  },
})
