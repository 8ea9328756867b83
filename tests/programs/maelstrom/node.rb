# A thread for each request, in Ruby.
require 'json'

$stdout.sync = true
LOCK = Mutex.new
DATA_BY_KEY = {}

def send_body(source, destination, body)
  $stdout.write("#{{ src: source, dest: destination, body: body }.to_json}\n")
end

def execute(body)
  type, key = body.values_at('type', 'key')
  return { type: 'error', code: 20 } unless type == 'write' || DATA_BY_KEY.key?(key)
  return { type: 'read_ok', value: DATA_BY_KEY[key] } if type == 'read'
  return { type: 'error', code: 22 } if type == 'cas' && DATA_BY_KEY[key] != body['from']

  DATA_BY_KEY[key] = body[type == 'cas' ? 'to' : 'value']
  { type: "#{type}_ok" }
end

def handle(source, name, body)
  if body['type'] == 'init'
    send_body(name, source, type: 'init_ok', in_reply_to: body['msg_id'])
    loop do
      sleep(0.05 + (rand / 20))
      send_body(name, 'n1', type: 'gossip', now: Time.now.to_f, random: rand)
    end
  elsif name == 'n1'
    send_body(name, source, LOCK.synchronize { execute(body) }.merge(in_reply_to: body['msg_id']))
  else
    send_body(source, 'n1', body)
  end
end

$stdin.each_line do |line|
  source, name, body = JSON.parse(line).values_at('src', 'dest', 'body')
  Thread.new { handle(source, name, body) } unless body['type'] == 'gossip'
end
