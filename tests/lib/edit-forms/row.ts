export type ApiRequest = [method: 'POST' | 'PATCH' | 'PUT', path: string, body: object]

/**
 * An edit form of the UI, with a change by its user and another one by a colleague. A word in braces, such as `{host}`,
 * stands for a value that the test knows only when it runs.
 */
export interface EditForm {
  /** Its file below `ui/src/pages`, without the extension. */
  source: string
  /** Creates what only this form edits. */
  needs?: ApiRequest[]
  /** The page, and then the buttons or menu entries that open the form. */
  open: [page: string, ...controls: (string | RegExp)[]]
  /** The label of a field, what the user types, chooses or checks there, and what the API then has. */
  mine: [label: string, input: string | true, stored: object]
  /** The colleague's request. Its body is what the API has afterwards, unless the user's `stored` names the same field. */
  theirs: ApiRequest
  /** Where the API shows the result, if not in the shape of that request. `stored` then includes both changes. */
  read?: string
  /** Both change the form's only field, so it must report the conflict before it saves. */
  conflicts?: true
  /** It is opened from a list that has only the resources of the project in the top bar. */
  isInProjectList?: true
  /** Its record lacks required values until the colleague's request, so it cannot be saved untouched. */
  isIncomplete?: true
}

export const NAME: EditForm['mine'] = ['Name', 'mine', { name: 'mine' }]
export const DESCRIPTION: EditForm['mine'] = ['Description', 'mine', { description: 'mine' }]
export const describes = (path: string): ApiRequest => ['PATCH', path, { description: 'theirs' }]
