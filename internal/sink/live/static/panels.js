// The tabs next to the list: connections, topics, groups, problems and statistics. The server
// writes them as HTML. Their buttons set the filter of the list.
{
  const {$} = live;
  const tabs = [...$('tabs').querySelectorAll('[role=tab]')], panel = $('panel'), split = document.querySelector('.l-split');
  const every = 2000; // milliseconds between two updates

  let name = 'exchanges', timer = 0, drawn = '', asked = 0;
  let records = {}; // from, record
  const update = async () => {
    timer = 0;
    if (name === 'exchanges' || name === 'statistics') return;
    const of = name, call = ++asked;
    const request = name === 'records' ? ['records', {filter: live.filter, ...records}] : ['panel', {name, filter: live.query()}];
    const response = await live.get(...request).catch(e => kscope.notify(e.message));
    const html = await response?.text();
    if (of !== name || call !== asked || !html || html === drawn) return;
    const focused = document.activeElement.id, scrolled = panel.querySelector('.l-records section')?.scrollTop;
    panel.innerHTML = drawn = html; // the server has escaped it
    if (focused) document.getElementById(focused)?.focus({preventScroll: true});
    if (scrolled) panel.querySelector('.l-records section')?.scrollTo(0, scrolled);
  };
  const show = tab => {
    name = tab.dataset.tab;
    for (const t of tabs) {
      t.setAttribute('aria-selected', String(t === tab));
      t.tabIndex = t === tab ? 0 : -1;
    }
    split.hidden = name !== 'exchanges';
    panel.hidden = name === 'exchanges';
    $('bar').hidden = name !== 'exchanges' && name !== 'groups' && name !== 'records'; // the others show everything
    $('bar').classList.toggle('plain', name !== 'exchanges');
    panel.setAttribute('aria-labelledby', tab.id);
    panel.replaceChildren();
    drawn = '';
    if (name === 'statistics') panel.append(kscope.el('iframe', {src: 'statistics', title: 'Statistics'}));
    live.remember('tab', name === 'exchanges' ? '' : name);
    update();
  };
  live.on('changed', () => timer ||= setTimeout(update, every));
  live.on('query', () => {
    records = {};
    update();
  });
  live.showRecords = async filter => {
    await live.setFilter(filter);
    show(tabs.at(-1));
  };
  live.showExchange = (number, record) => {
    show(tabs[0]);
    live.open({number, record});
  };
  panel.addEventListener('click', e => {
    const {record, records: filter, from, edit, exchange, bytes} = e.target.closest('[data-record], [data-records], [data-from], [data-edit], [data-exchange]')?.dataset ?? {};
    if (filter) live.showRecords(filter);
    if (edit) live.editRecord(edit);
    if (exchange) live.json('find', {id: exchange}).then(number => live.showExchange(number, bytes), error => kscope.notify(error.message));
    if (!record && !from) return;
    Object.assign(records, record ? {record} : {from});
    update();
  });

  $('tabs').addEventListener('click', e => e.target.closest('[role=tab]') && show(e.target.closest('[role=tab]')));
  $('tabs').addEventListener('keydown', e => {
    const by = {ArrowRight: 1, ArrowLeft: -1}[e.key];
    if (!by) return;
    const next = tabs[(tabs.indexOf(document.activeElement) + by + tabs.length) % tabs.length];
    next.focus();
    show(next);
  });
  panel.addEventListener('click', e => {
    const {filter} = e.target.closest('[data-filter]')?.dataset ?? {};
    if (filter === undefined) return;
    live.setFilter(filter);
    if (filter) show(tabs[0]);
  });
  tabs.forEach((tab, i) => kscope.pressed[i + 1] = () => show(tab));
  kscope.keys.unshift([`1 … ${tabs.length}`, 'exchanges, connections and the other tabs']);
  document.addEventListener('DOMContentLoaded', () => {
    const tab = tabs.find(t => t.dataset.tab === live.address.get('tab'));
    if (tab) show(tab);
  });
}
