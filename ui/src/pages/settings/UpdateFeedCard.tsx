import { useQuery } from '@tanstack/react-query'
import type { UpdateFeedSettings } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { UPDATE_FEED_KEY, updateFeed, updateFeedSettings } from '../../api/update-feed-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'

function FeedForm({ current }: { current: Tagged<UpdateFeedSettings> }) {
  const denied = useDenied('settings:write')
  const feed = useQuery(updateFeed()).data
  const form = useForm({
    resource: current,
    read: () => getTagged('/settings/update-feed'),
    toDraft: ({ enabled, url }) => ({ enabled: enabled ?? true, url: url ?? '' }),
    save: ({ enabled, url }, { ifMatch }) =>
      api('PUT', '/settings/update-feed', { body: { enabled, url: url.trim() || null }, ifMatch }),
    done: 'Update feed saved',
    refresh: [UPDATE_FEED_KEY],
  })
  const { errors } = form
  const ifEmpty = feed?.defaultUrl ? 'to use the feed of your image' : 'to follow no feed'
  return (
    <CardForm submit={form} primary action="Apply" reason={denied} hidesError={errors.url !== undefined}>
      <Checkbox
        label="Check for new versions"
        hint="Hosts read the feed every six hours and raise an alert. They never install a version automatically."
        {...form.toggle('enabled')}
      />
      <Field label="Feed URL" error={errors.url} hint={`From the publisher of your images. Leave empty ${ifEmpty}.`}>
        <Input
          placeholder={feed?.defaultUrl ?? 'https://example.org/limiquantix.lqxfeed'}
          spellCheck={false}
          {...form.text('url')}
        />
      </Field>
      {feed?.problem && <Notice tone="warn">{feed.problem}</Notice>}
    </CardForm>
  )
}

/** Where hosts learn of new versions. */
export function UpdateFeedCard() {
  const query = useQuery(updateFeedSettings())
  return (
    <Card title="Update feed">
      <QueryState query={query} what="the update feed">
        {current => <FeedForm current={current} />}
      </QueryState>
    </Card>
  )
}
